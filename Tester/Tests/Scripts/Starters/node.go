// Tests the Go runtime by solving challenge 3c or 4. The argument is the workload.
package main

import (
	"errors"
	m "node/maelstrom"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

// Calls each node in turn, so it converges only if timers repeat and calls time out.
func broadcast() {
	var values sync.Map
	m.On("topology", func(m.Message) (m.Fields, error) { return nil, nil })
	m.On("broadcast", func(request m.Message) (m.Fields, error) {
		var body struct{ Message int }
		err := request.Decode(&body)
		values.Store(body.Message, true)
		return nil, err
	})
	m.On("read", func(m.Message) (m.Fields, error) {
		all := []any{}
		values.Range(func(value, _ any) bool { all = append(all, value); return true })
		return m.Fields{"messages": all}, nil
	})
	m.Every(time.Second, func() {
		for _, peer := range m.NodeIDs {
			var body struct{ Messages []int }
			if reply, err := m.Call(peer, "read", nil, time.Second/2); err == nil && reply.Decode(&body) == nil {
				for _, value := range body.Messages {
					values.Store(value, true)
				}
			}
		}
	})
}

func counter() {
	type total struct{ Value int }
	var reads int64
	m.On("add", func(request m.Message) (m.Fields, error) {
		var body struct{ Delta int }
		if err := request.Decode(&body); err != nil {
			return nil, err
		}
		for {
			var old total
			_, err := m.SeqKV.Read("total", &old)
			if err == nil {
				err = m.SeqKV.CompareAndSet("total", old, total{old.Value + body.Delta}, true)
			}
			if !errors.Is(err, m.PreconditionFailed) {
				return nil, err
			}
		}
	})
	m.On("read", func(m.Message) (m.Fields, error) {
		if err := m.SeqKV.Write(m.NodeID, atomic.AddInt64(&reads, 1)); err != nil {
			return nil, err
		}
		var sum total
		_, err := m.SeqKV.Read("total", &sum)
		return m.Fields{"value": sum.Value}, err
	})
}

func main() {
	map[string]func(){"broadcast": broadcast, "g-counter": counter}[os.Args[1]]()
	m.Run()
}
