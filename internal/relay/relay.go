// Package relay shares a long read between two cores, and keeps its order.
//
// What may enter: the handing over of batches. Nothing that knows what they hold.
package relay

// Relay works on batches on a second core, one after the other, while the next ones are filled. Nothing runs when no batch is left, so
// it needs no closing.
type Relay[B any] struct {
	underWay []passed[B] // oldest first
}

type passed[B any] struct {
	batch B
	done  chan struct{}
}

// MostUnderWay lets either side go on while the other is held up for a moment.
const MostUnderWay = 4

// Pass hands a batch over. It gives back one that is done, to be filled again; at first the zero value.
func (r *Relay[B]) Pass(batch B, work func(B)) (done B) {
	before, this := *r, passed[B]{batch, make(chan struct{})}
	go func() {
		defer close(this.done)
		before.Wait()
		work(batch)
	}()
	if r.underWay = append(r.underWay, this); len(r.underWay) > MostUnderWay {
		<-r.underWay[0].done
		done, r.underWay = r.underWay[0].batch, r.underWay[1:]
	}
	return done
}

// Wait ends when all batches are done.
func (r *Relay[B]) Wait() {
	if n := len(r.underWay); n > 0 {
		<-r.underWay[n-1].done
	}
}
