// A node for the workloads echo and broadcast: a goroutine for the gossip, state under a mutex.
//
// A value is sent to each neighbour again and again until the neighbour acknowledges it. The neighbours are those of the
// topology; before it comes, all other nodes.
//
// With a directory as its argument the node syncs each value to a file there before it acknowledges it, and reads the
// file when it starts. It ends if the disk fails. Without a directory a killed node forgets.
package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"
	"log"
	"math/rand"
	"os"
	"sync"
	"time"
)

type Message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body Body   `json:"body"`
}

// Body has the fields of all kinds of messages. Pointers tell what is missing from what is zero or empty.
type Body struct {
	Type      string              `json:"type"`
	MsgID     *int                `json:"msg_id,omitempty"`
	InReplyTo *int                `json:"in_reply_to,omitempty"`
	NodeID    string              `json:"node_id,omitempty"`
	NodeIDs   []string            `json:"node_ids,omitempty"`
	Topology  map[string][]string `json:"topology,omitempty"`
	Echo      json.RawMessage     `json:"echo,omitempty"`
	Message   *int                `json:"message,omitempty"`
	Messages  *[]int              `json:"messages,omitempty"`
}

type set map[int]struct{}

func (s set) list() []int {
	list := make([]int, 0, len(s))
	for value := range s {
		list = append(list, value)
	}
	return list
}

type Node struct {
	output sync.Mutex
	writer *json.Encoder

	state   sync.Mutex
	id      string
	values  set
	journal io.Writer
	// For each neighbour, the values that it is not known to have.
	unacknowledged map[string]set
}

func (n *Node) send(dest string, body Body) {
	n.output.Lock()
	defer n.output.Unlock()
	check(n.writer.Encode(Message{Src: n.id, Dest: dest, Body: body}))
}

func (n *Node) gossip() {
	random := rand.New(rand.NewSource(time.Now().UnixNano()))
	ticker := time.NewTicker(200 * time.Millisecond)
	for range ticker.C {
		time.Sleep(time.Duration(random.Intn(100)) * time.Millisecond)
		for node, messages := range n.missing() {
			n.send(node, Body{Type: "gossip", Messages: &messages})
		}
	}
}

// missing returns what each neighbour is to be sent; nothing for one that has all.
func (n *Node) missing() map[string][]int {
	n.state.Lock()
	defer n.state.Unlock()
	missing := map[string][]int{}
	for node, values := range n.unacknowledged {
		if len(values) > 0 {
			missing[node] = values.list()
		}
	}
	return missing
}

func (n *Node) setNeighbours(nodes []string) {
	n.unacknowledged = map[string]set{}
	for _, node := range nodes {
		if node == n.id {
			continue
		}
		n.unacknowledged[node] = set{}
		for value := range n.values {
			n.unacknowledged[node][value] = struct{}{}
		}
	}
}

func (n *Node) learn(values []int) {
	var fresh []int
	for _, value := range values {
		if _, known := n.values[value]; known {
			continue
		}
		fresh = append(fresh, value)
		n.values[value] = struct{}{}
		for _, lacking := range n.unacknowledged {
			lacking[value] = struct{}{}
		}
	}
	if len(fresh) > 0 {
		check(json.NewEncoder(n.journal).Encode(fresh))
	}
}

func (n *Node) acknowledge(node string, values []int) {
	for _, value := range values {
		delete(n.unacknowledged[node], value)
	}
}

// handle returns the reply, which lacks its type and the number of the request.
func (n *Node) handle(source string, body Body) (reply Body) {
	n.state.Lock()
	defer n.state.Unlock()
	switch body.Type {
	case "init":
		n.start(body)
	case "topology":
		n.setNeighbours(body.Topology[n.id])
	case "echo":
		reply.Echo = body.Echo
	case "broadcast":
		n.learn([]int{*body.Message})
	case "read":
		all := n.values.list()
		reply.Messages = &all
	case "gossip":
		n.learn(*body.Messages)
		n.acknowledge(source, *body.Messages)
		n.send(source, Body{Type: "gossip_ok", Messages: body.Messages})
	case "gossip_ok":
		n.acknowledge(source, *body.Messages)
	}
	return reply
}

func (n *Node) start(body Body) {
	n.id = body.NodeID
	n.setNeighbours(body.NodeIDs)
	go n.gossip()
}

// openJournal returns the file of the values, whose writes are synced, and the values that it has.
func openJournal() (io.Writer, set) {
	values := set{}
	if len(os.Args) < 2 {
		return io.Discard, values
	}
	journal, err := os.OpenFile(os.Args[1]+"/values", os.O_RDWR|os.O_CREATE|os.O_SYNC, 0o644)
	check(err)
	directory, err := os.Open(os.Args[1])
	check(err)
	check(directory.Sync()) // The file's name.
	check(directory.Close())
	text, err := os.ReadFile(journal.Name())
	check(err)
	_, err = journal.Write(append(text, '\n')) // After a failed sync, what is read may not be on the disk: write it again.
	check(err)
	for _, line := range bytes.Split(text, []byte("\n")) {
		var list []int
		if json.Unmarshal(line, &list) != nil {
			continue // A loss of power may have torn a line.
		}
		for _, value := range list {
			values[value] = struct{}{}
		}
	}
	return journal, values
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	journal, values := openJournal()
	node := Node{writer: json.NewEncoder(os.Stdout), values: values, journal: journal}
	lines := bufio.NewScanner(os.Stdin)
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		var message Message
		check(json.Unmarshal(lines.Bytes(), &message))
		reply := node.handle(message.Src, message.Body)
		if message.Body.MsgID != nil {
			reply.Type = message.Body.Type + "_ok"
			reply.InReplyTo = message.Body.MsgID
			node.send(message.Src, reply)
		}
	}
	check(lines.Err())
}
