//! A node for the workloads echo and broadcast: a thread for the gossip, state under a mutex, std only.
//!
//! A value is sent to each neighbour again and again until the neighbour acknowledges it. The neighbours are those of the
//! topology; before it comes, all other nodes.
//!
//! With a directory as its argument the node syncs each value to a file there before it acknowledges it, and reads the
//! file when it starts. It ends if the disk fails. Without a directory a killed node forgets.

use std::collections::hash_map::RandomState;
use std::collections::{BTreeMap, BTreeSet};
use std::env;
use std::fs::{self, File};
use std::hash::{BuildHasher, Hasher};
use std::io::{self, BufRead, Write};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::Duration;

type Values = BTreeSet<i64>;

struct Node {
    id: String,
    values: Values,
    journal: Option<File>,
    /// For each neighbour, the values that it is not known to have.
    unacknowledged: BTreeMap<String, Values>,
}

impl Node {
    /// A node with the values that its journal has from before a kill.
    fn new() -> io::Result<Node> {
        let mut node = Node { id: String::new(), values: Values::new(), journal: None, unacknowledged: BTreeMap::new() };
        let Some(directory) = env::args().nth(1) else { return Ok(node) };
        let path = format!("{directory}/values");
        node.journal = Some(File::options().write(true).create(true).truncate(false).open(&path)?);
        File::open(directory)?.sync_all()?; // The file's name.
        let text = fs::read_to_string(path)?;
        node.remember(&text)?; // After a failed sync, what is read may not be on the disk: write it again.
        // A loss of power may have torn a line.
        let whole = text.lines().filter(|line| line.starts_with('[') && line.ends_with(']') && !line.contains('\0'));
        node.values = whole.flat_map(numbers).collect();
        Ok(node)
    }

    /// Writes a line to the journal, and syncs it.
    fn remember(&mut self, line: &str) -> io::Result<()> {
        let Some(journal) = &mut self.journal else { return Ok(()) };
        journal.write_all(format!("{line}\n").as_bytes())?;
        journal.sync_data()
    }

    fn send(&self, dest: &str, body: &str) {
        // One call for the line: threads do not mix theirs.
        let line = format!("{{\"src\":\"{}\",\"dest\":\"{dest}\",\"body\":{{{body}}}}}\n", self.id);
        let mut output = io::stdout().lock();
        output.write_all(line.as_bytes()).and_then(|()| output.flush()).expect("standard output is open");
    }

    fn send_values(&self, dest: &str, kind: &str, values: &Values) {
        self.send(dest, &format!("\"type\":\"{kind}\",\"messages\":{}", list(values)));
    }

    fn gossip(&self) {
        for (node, missing) in &self.unacknowledged {
            if !missing.is_empty() {
                self.send_values(node, "gossip", missing);
            }
        }
    }

    fn set_neighbours(&mut self, nodes: &str) {
        let others = strings(nodes).into_iter().filter(|node| *node != self.id);
        self.unacknowledged = others.map(|node| (node, self.values.clone())).collect();
    }

    fn learn(&mut self, values: &Values) {
        let new: Values = values.difference(&self.values).copied().collect();
        if !new.is_empty() {
            self.remember(&list(&new)).expect("the journal can be written");
        }
        for lacking in self.unacknowledged.values_mut() {
            lacking.extend(&new);
        }
        self.values.extend(new);
    }

    fn acknowledge(&mut self, node: &str, values: &Values) {
        if let Some(lacking) = self.unacknowledged.get_mut(node) {
            lacking.retain(|value| !values.contains(value));
        }
    }

    fn start(&mut self, line: &str) {
        self.id = string(line, "node_id").to_owned();
        self.set_neighbours(field(line, "node_ids"));
    }

    /// Returns what the reply has beside its type and the number of the request.
    fn handle(&mut self, source: &str, kind: &str, line: &str) -> String {
        match kind {
            "init" => self.start(line),
            "topology" => self.set_neighbours(field(line, &self.id)),
            "echo" => return format!(",\"echo\":{}", field(line, "echo")),
            "broadcast" => self.learn(&numbers(field(line, "message"))),
            "read" => return format!(",\"messages\":{}", list(&self.values)),
            "gossip" => {
                let values = numbers(field(line, "messages"));
                self.learn(&values);
                self.acknowledge(source, &values);
                self.send_values(source, "gossip_ok", &values);
            }
            "gossip_ok" => self.acknowledge(source, &numbers(field(line, "messages"))),
            _ => {}
        }
        String::new()
    }
}

/// The text of a field's value: what follows `"name":` up to the end of the value. This is enough of JSON for these
/// workloads: the values are numbers, lists without lists in them, and strings without quotes in them.
fn field<'a>(line: &'a str, name: &str) -> &'a str {
    let key = format!("\"{name}\":");
    let Some(start) = line.find(&key) else { return "" };
    let value = line[start + key.len()..].trim_start();
    let end = match value.as_bytes().first() {
        Some(b'"') => value[1..].find('"').map(|end| end + 2),
        Some(b'[') => value.find(']').map(|end| end + 1),
        _ => value.find([',', '}']),
    };
    &value[..end.unwrap_or(value.len())]
}

fn string<'a>(line: &'a str, name: &str) -> &'a str {
    field(line, name).trim_matches('"')
}

fn strings(list: &str) -> Vec<String> {
    list.split('"').skip(1).step_by(2).map(str::to_owned).collect()
}

fn numbers(text: &str) -> Values {
    text.split(['[', ',', ']']).filter_map(|number| number.trim().parse().ok()).collect()
}

fn list(values: &Values) -> String {
    format!("{:?}", values.iter().collect::<Vec<_>>())
}

/// A random number below `limit`: the key of a new hasher is random.
fn random(limit: u64) -> u64 {
    RandomState::new().build_hasher().finish() % limit
}

fn gossip_forever(node: &Mutex<Node>) {
    loop {
        thread::sleep(Duration::from_millis(200 + random(100)));
        node.lock().expect("no thread panicked").gossip();
    }
}

fn main() {
    let node = Arc::new(Mutex::new(Node::new().expect("the journal can be read")));
    for line in io::stdin().lock().lines() {
        let line = line.expect("standard input is text");
        let (source, kind, number) = (string(&line, "src"), string(&line, "type"), field(&line, "msg_id"));
        let mut locked = node.lock().expect("no thread panicked");
        let rest = locked.handle(source, kind, &line);
        if !number.is_empty() {
            locked.send(source, &format!("\"type\":\"{kind}_ok\",\"in_reply_to\":{number}{rest}"));
        }
        if kind == "init" {
            let node = Arc::clone(&node);
            thread::spawn(move || gossip_forever(&node));
        }
    }
}
