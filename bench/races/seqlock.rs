// Torn read of a seqlock: the reader checks that the sequence is unchanged, but not that it is
// even, so it accepts a read that lies entirely inside a write.
use std::sync::atomic::{AtomicU64, Ordering::SeqCst};
use std::thread;

#[derive(Default)]
struct Totals {
    sequence: AtomicU64,
    packets: AtomicU64,
    bytes: AtomicU64,
}

impl Totals {
    fn write(&self, packets: u64, bytes: u64) {
        self.sequence.fetch_add(1, SeqCst);
        self.packets.store(packets, SeqCst);
        self.bytes.store(bytes, SeqCst);
        self.sequence.fetch_add(1, SeqCst);
    }

    fn read(&self, fixed: bool) -> (u64, u64) {
        loop {
            let before = self.sequence.load(SeqCst);
            let values = (self.packets.load(SeqCst), self.bytes.load(SeqCst));
            if self.sequence.load(SeqCst) == before && (!fixed || before % 2 == 0) {
                return values;
            }
            thread::yield_now();
        }
    }
}

fn main() {
    let fixed = std::env::args().nth(1).as_deref() == Some("fixed");
    let totals = Totals::default();
    thread::scope(|scope| {
        scope.spawn(|| (1..=200).for_each(|packets| totals.write(packets, packets * 1500)));
        scope.spawn(|| {
            for _ in 0..200 {
                let (packets, bytes) = totals.read(fixed);
                assert_eq!(bytes, packets * 1500);
            }
        });
    });
}
