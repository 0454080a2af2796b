// Check-then-act on an atomic: a quota is tested and then incremented in a separate step, so two
// threads can both take the last unit.
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};
use std::thread;

const LIMIT: usize = 250;

fn try_take(used: &AtomicUsize, fixed: bool) -> bool {
    if fixed {
        let increment = |count| (count < LIMIT).then_some(count + 1);
        return used.fetch_update(SeqCst, SeqCst, increment).is_ok();
    }
    if used.load(SeqCst) >= LIMIT {
        return false;
    }
    used.fetch_add(1, SeqCst);
    true
}

fn main() {
    let fixed = std::env::args().nth(1).as_deref() == Some("fixed");
    let used = AtomicUsize::new(0);
    let client = || (0..100).filter(|_| try_take(&used, fixed)).count();
    let granted: usize = thread::scope(|scope| {
        let clients: Vec<_> = (0..4).map(|_| scope.spawn(client)).collect();
        clients.into_iter().map(|each| each.join().unwrap()).sum()
    });
    assert_eq!(granted, LIMIT);
}
