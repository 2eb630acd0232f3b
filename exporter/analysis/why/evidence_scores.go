package why

import "math"

// tally is a weighted count of chats, replies or calls (all) and of those that failed (bad).
// Several from one user weigh less than the same number from different users.
type tally struct{ all, bad float64 }

func (t tally) plus(o tally) tally  { return tally{t.all + o.all, t.bad + o.bad} }
func (t tally) minus(o tally) tally { return tally{t.all - o.all, t.bad - o.bad} }

// rate returns the smoothed failure rate. It is never 0 or 1, because a small sample cannot prove
// that an outcome is impossible.
func (t tally) rate() float64 { return (max(t.bad, 0) + 0.5) / (max(t.all, 0) + 1) }

func (t tally) odds() float64 { return t.rate() / (1 - t.rate()) }

// excessScore measures the evidence that a group, such as all chats on one channel, has more
// failures now than before. The arguments now and before count the group, and allNow and allBefore
// count all traffic.
//
// The score is the log-likelihood ratio in favor of the group having a new failure rate. It is 0
// unless the odds of failure rose by more than the given factor. If the group has grown, its
// additional traffic is expected to fail at the rate of the traffic outside the group.
func excessScore(factor float64, now, before, allNow, allBefore tally) float64 {
	if now.bad < minBad || allBefore.all <= 0 {
		return 0
	}
	rest := allBefore.minus(before)
	usual := before.all / allBefore.all * allNow.all
	own := min(1, usual/now.all)
	p := own*before.rate() + (1-own)*rest.rate()
	variance := own*own*before.rate()*(1-before.rate())/(before.all+1) + (1-own)*(1-own)*rest.rate()*(1-rest.rate())/(rest.all+1)
	n := p * (1 - p) / variance // the size of a sample that would estimate p equally well
	q := now.bad / now.all
	if q*(1-p) <= factor*p*(1-q) {
		return 0
	}
	return differenceScore(now, tally{n, p * n})
}

// differenceScore returns the log-likelihood ratio in favor of two groups having different failure rates.
func differenceScore(a, b tally) float64 {
	if a.all <= 0 || b.all <= 0 {
		return 0
	}
	pooled := (a.bad + b.bad) / (a.all + b.all)
	return a.all*divergence(a.bad/a.all, pooled) + b.all*divergence(b.bad/b.all, pooled)
}

// divergence returns the Kullback-Leibler divergence between two Bernoulli distributions with the
// rates p and q.
func divergence(p, q float64) float64 {
	term := func(p, q float64) float64 {
		if p <= 0 || q <= 0 {
			return 0
		}
		return p * math.Log(p/q)
	}
	return term(p, q) + term(1-p, 1-q)
}
