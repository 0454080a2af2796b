// Unsynchronised container growth: threads append to one ArrayList, which loses elements or throws.
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;

class Main {
  private static final int THREADS = 3;
  private static final int RESULTS = 40;

  public static void main(String[] arguments) throws InterruptedException {
    boolean fixed = arguments.length > 0 && arguments[0].equals("fixed");
    List<Integer> results =
        fixed ? Collections.synchronizedList(new ArrayList<>()) : new ArrayList<>();
    Thread[] threads = new Thread[THREADS];
    for (int i = 0; i < THREADS; i++) {
      int first = i * RESULTS;
      threads[i] =
          new Thread() {
            @Override
            public void run() {
              for (int value = first; value < first + RESULTS; value++) results.add(value);
            }
          };
    }
    for (Thread thread : threads) thread.start();
    for (Thread thread : threads) thread.join();
    if (results.contains(null) || new HashSet<>(results).size() != THREADS * RESULTS) {
      throw new AssertionError("results were lost");
    }
  }
}
