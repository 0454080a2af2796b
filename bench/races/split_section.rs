// Atomicity violation: an interner looks for a name in one critical section and inserts it in
// another, so one name can get two ids.
use std::collections::BTreeMap;
use std::sync::Mutex;
use std::thread;

#[derive(Default)]
struct Table {
    ids: BTreeMap<String, usize>,
    names: Vec<String>,
}

fn intern(shared: &Mutex<Table>, name: &str, fixed: bool) -> usize {
    if let Some(&id) = shared.lock().unwrap().ids.get(name) {
        return id;
    }
    let owned = name.to_owned();
    let mut table = shared.lock().unwrap();
    if fixed {
        if let Some(&id) = table.ids.get(name) {
            return id;
        }
    }
    let id = table.names.len();
    table.names.push(owned.clone());
    table.ids.insert(owned, id);
    id
}

fn main() {
    let fixed = std::env::args().nth(1).as_deref() == Some("fixed");
    let shared = Mutex::new(Table::default());
    thread::scope(|scope| {
        for _ in 0..3 {
            scope.spawn(|| {
                for number in 0..30 {
                    intern(&shared, &format!("symbol{number}"), fixed);
                }
            });
        }
    });
    assert_eq!(shared.into_inner().unwrap().names.len(), 30);
}
