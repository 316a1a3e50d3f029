//! A node for the workload echo. See maelstrom/mod.rs for what a handler can use.
mod maelstrom;
use maelstrom::*;

fn main() {
    // Handlers and timers run in their own threads, so keep your state in a static Mutex.

    on("echo", |request| {
        Ok(object! { "echo": request.body["echo"].clone() })
    });

    run();
}
