//! Tests the Rust runtime by solving challenge 3c or 4. The argument is the workload.
#[path = "../../../../Examples/Starters/Rust/maelstrom/mod.rs"]
mod maelstrom;
use maelstrom::*;
use std::sync::atomic::{AtomicI64, Ordering};
use std::{sync::Mutex, time::Duration};

static VALUES: Mutex<Vec<Json>> = Mutex::new(Vec::new());
static READS: AtomicI64 = AtomicI64::new(0);

fn learn(value: &Json) {
    let mut values = VALUES.lock().unwrap();
    if !values.contains(value) {
        values.push(value.clone());
    }
}

/// Calls each node in turn, so it converges only if timers repeat and calls time out.
fn broadcast() {
    on("topology", |_| Ok(object! {}));
    on("broadcast", |request| {
        learn(&request.body["message"]);
        Ok(object! {})
    });
    on("read", |_| {
        Ok(object! { "messages": VALUES.lock().unwrap().clone() })
    });
    every(Duration::from_secs(1), || {
        for peer in node_ids() {
            if let Ok(reply) = call(&peer, "read", object! {}, Duration::from_millis(500)) {
                reply["messages"].array().unwrap().iter().for_each(learn);
            }
        }
    });
}

fn total() -> Result<i64> {
    SEQ_KV.read("total")?.map_or(Ok(0), |total| total.int())
}

fn counter() {
    on("add", |request| loop {
        let old = total()?;
        match SEQ_KV.compare_and_set("total", old, old + request.body["delta"].int()?, true) {
            Err(Error(PRECONDITION_FAILED, _)) => continue,
            result => return result.map(|_| object! {}),
        }
    });
    on("read", |_| {
        SEQ_KV.write(&node_id(), READS.fetch_add(1, Ordering::Relaxed))?;
        Ok(object! { "value": total()? })
    });
}

fn main() {
    match std::env::args().nth(1).as_deref() {
        Some("broadcast") => broadcast(),
        _ => counter(),
    }
    run();
}
