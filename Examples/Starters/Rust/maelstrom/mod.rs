//! Handlers, calls, timers and the key-value services.
//! Standard output carries the messages, so print with `eprintln!`.
//!
//!     on("add", |request| {
//!         let sum = request.body["delta"].int()? + 1;
//!         Ok(object! { "sum": sum })
//!     });
#![allow(dead_code)] // No node uses everything.

mod json;
use crate::object;
pub use json::Json;
use std::sync::{mpsc, Arc, Condvar, Mutex};
use std::time::{Duration, UNIX_EPOCH};
use std::{io, panic, process, thread};

/// After a timeout, the request may still take effect.
pub const TIMEOUT: i64 = 0;
pub const NOT_SUPPORTED: i64 = 10;
pub const MALFORMED_REQUEST: i64 = 12;
pub const KEY_DOES_NOT_EXIST: i64 = 20;
pub const PRECONDITION_FAILED: i64 = 22;

/// One of Maelstrom's error codes, and an explanation.
#[derive(Debug)]
pub struct Error(pub i64, pub String);
pub type Result<T, E = Error> = std::result::Result<T, E>;

pub struct Request {
    pub src: String,
    pub body: Json,
}

type Handler = Arc<dyn Fn(&Request) -> Result<Json> + Send + Sync>;
static HANDLERS: Mutex<Vec<(&str, Handler)>> = Mutex::new(Vec::new());
static CALLS: Mutex<Vec<(i64, mpsc::Sender<Json>)>> = Mutex::new(Vec::new());
static LAST_ID: Mutex<i64> = Mutex::new(0);
static INIT: Mutex<Json> = Mutex::new(Json::Null);
static INITIALIZED: Condvar = Condvar::new();

fn init_field(name: &str) -> Json {
    let init = INITIALIZED.wait_while(INIT.lock().unwrap(), |init| *init == Json::Null);
    init.unwrap()[name].clone()
}

/// The name of this node. Waits for `init`, so call it from a handler or a timer.
pub fn node_id() -> String {
    init_field("node_id").str().unwrap().into()
}

/// The names of all nodes. Waits for `init`.
pub fn node_ids() -> Vec<String> {
    let ids = init_field("node_ids");
    let ids = ids.array().unwrap().iter();
    ids.map(|id| id.str().unwrap().into()).collect()
}

/// Sets the handler of a message type. Each request has its own thread, and the result becomes the reply.
pub fn on(kind: &'static str, handler: impl Fn(&Request) -> Result<Json> + Send + Sync + 'static) {
    HANDLERS.lock().unwrap().push((kind, Arc::new(handler)));
}

/// Sends a message that expects no reply.
pub fn send(dest: &str, kind: &str, fields: Json) {
    let message = object! { "src": node_id(), "dest": dest, "body": fields.with("type", kind) };
    println!("{message}");
}

/// Sends a request once, and waits for the body of the reply or a `TIMEOUT`.
pub fn call(dest: &str, kind: &str, fields: Json, timeout: Duration) -> Result<Json> {
    let id = {
        let mut last = LAST_ID.lock().unwrap();
        // Follows the time, so that a restarted node does not accept late replies to its earlier calls.
        *last = (*last + 1).max(UNIX_EPOCH.elapsed().unwrap_or_default().as_micros() as i64);
        *last
    };
    let (sender, replies) = mpsc::channel();
    CALLS.lock().unwrap().push((id, sender));
    send(dest, kind, fields.with("msg_id", id));
    let reply = replies.recv_timeout(timeout);
    CALLS.lock().unwrap().retain(|call| call.0 != id);
    let body = reply.map_err(|_| Error(TIMEOUT, format!("{dest} did not answer {kind}")))?;
    if body["type"].str()? == "error" {
        let text = body["text"].str().unwrap_or_default();
        return Err(Error(body["code"].int()?, text.into()));
    }
    Ok(body)
}

/// Runs `action` once in its own thread. The delay starts no earlier than `init`.
pub fn after(delay: Duration, action: impl FnOnce() + Send + 'static) {
    thread::spawn(move || {
        node_id();
        thread::sleep(delay);
        action();
    });
}

/// Runs `action` repeatedly, and waits for `interval` before each run.
pub fn every(interval: Duration, mut action: impl FnMut() + Send + 'static) {
    after(interval, move || loop {
        action();
        thread::sleep(interval);
    });
}

/// Handles messages until standard input ends, and then gives the running handlers a second to finish.
/// A panic in any thread ends the node.
pub fn run() {
    let report = panic::take_hook();
    panic::set_hook(Box::new(move |info| {
        report(info);
        process::exit(101);
    }));
    on("init", |_| Ok(object! {}));
    let (running, finished) = mpsc::channel::<()>();
    for line in io::stdin().lines().map(Result::unwrap) {
        let message = Json::parse(&line).unwrap_or_else(|| panic!("invalid JSON: {line}"));
        let (src, body) = (
            message["src"].str().unwrap().into(),
            message["body"].clone(),
        );
        if let Json::Int(id) = body["in_reply_to"] {
            if let Some(call) = CALLS.lock().unwrap().iter().find(|call| call.0 == id) {
                call.1.send(body).ok();
            }
            continue;
        }
        if body["type"] == "init".into() {
            *INIT.lock().unwrap() = body.clone();
            INITIALIZED.notify_all();
        }
        let running = running.clone();
        thread::spawn(move || {
            handle(&Request { src, body });
            drop(running);
        });
    }
    drop(running);
    finished.recv_timeout(Duration::from_secs(1)).ok();
}

fn handle(request: &Request) {
    let kind = request.body["type"].str().unwrap_or_default();
    let handler = HANDLERS
        .lock()
        .unwrap()
        .iter()
        .find(|entry| entry.0 == kind)
        .cloned();
    let result = match handler {
        Some((_, handler)) => handler(request),
        None => Err(Error(NOT_SUPPORTED, format!("no handler for {kind}"))),
    };
    let (kind, fields) = match result {
        Ok(fields) => (format!("{kind}_ok"), fields),
        Err(Error(code, text)) => {
            eprintln!("{kind} from {}: {text}", request.src);
            ("error".into(), object! { "code": code, "text": text })
        }
    };
    if let Json::Int(id) = request.body["msg_id"] {
        send(&request.src, &kind, fields.with("in_reply_to", id));
    }
}

/// A key-value service, and the timeout of its requests. Each request is sent once.
pub struct Store(pub &'static str, pub Duration);
pub const LIN_KV: Store = Store("lin-kv", Duration::from_secs(1));
pub const SEQ_KV: Store = Store("seq-kv", Duration::from_secs(1));
pub const LWW_KV: Store = Store("lww-kv", Duration::from_secs(1));

impl Store {
    /// Returns `None` if the key does not exist.
    pub fn read(&self, key: &str) -> Result<Option<Json>> {
        match call(self.0, "read", object! { "key": key }, self.1) {
            Err(Error(KEY_DOES_NOT_EXIST, _)) => Ok(None),
            reply => Ok(Some(reply?["value"].clone())),
        }
    }

    pub fn write(&self, key: &str, value: impl Into<Json>) -> Result<()> {
        let fields = object! { "key": key, "value": value };
        call(self.0, "write", fields, self.1).map(drop)
    }

    /// Replaces the value `from`, or fails with `PRECONDITION_FAILED`. With `create`, the key may be missing.
    pub fn compare_and_set<T: Into<Json>>(
        &self,
        key: &str,
        from: T,
        to: T,
        create: bool,
    ) -> Result<()> {
        let fields = object! { "key": key, "from": from, "to": to, "create_if_not_exists": create };
        call(self.0, "cas", fields, self.1).map(drop)
    }
}
