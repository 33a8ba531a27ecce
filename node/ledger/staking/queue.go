package staking

import "cmp"

// task is a delegation that has something to take from the batch of an epoch.
type task struct {
	epoch uint64
	pair
}

func (t task) batch() batchKey { return batchKey{t.Validator, t.epoch} }

func compareTasks(a, b task) int {
	return cmp.Or(cmp.Compare(a.epoch, b.epoch), comparePairs(a.pair, b.pair))
}

// queue has tasks in the order in which they become due. It sorts by epoch and not by height, so the end of an
// epoch that had to wait moves no task.
type queue struct{ table[task, struct{}] }

func newQueue() queue { return queue{newTable[task, struct{}](compareTasks)} }

func (q *queue) copy() queue {
	return queue{q.untrackedCopy()} // a queue has no entries
}

// move reschedules a delegation from one epoch to another. The epoch 0 is outside the queue.
func (q *queue) move(key pair, from, to uint64) {
	if from == to {
		return
	}

	if from != 0 {
		q.delete(task{from, key})
	}
	if to != 0 {
		q.set(task{to, key}, struct{}{})
	}
}

// first returns the first delegation and the height at which it is due. That is unscheduled in an empty queue.
func (q *queue) first(dueHeight func(batchKey) uint64) (key pair, due uint64) {
	next, found := q.firstKey()
	if !found {
		return pair{}, unscheduled
	}

	return next.pair, dueHeight(next.batch())
}

func (q *queue) isEmpty() bool { return q.len() == 0 }
