// Order violation: the constructor of a base class starts a thread, which can use a field before
// the subclass has initialised it.
class Main {
  abstract static class Service implements Runnable {
    final Thread thread = new Thread(this);

    Service(boolean startNow) {
      if (startNow) thread.start();
    }
  }

  static final class Greeter extends Service {
    private final String name;
    int length;

    Greeter(String name, boolean startNow) {
      super(startNow);
      this.name = name;
    }

    @Override
    public void run() {
      length = name.length();
    }
  }

  public static void main(String[] arguments) throws InterruptedException {
    boolean fixed = arguments.length > 0 && arguments[0].equals("fixed");
    Greeter greeter = new Greeter("world", !fixed);
    if (fixed) greeter.thread.start();
    greeter.thread.join();
    if (greeter.length != 5) throw new AssertionError("the service did not run");
  }
}
