package engine

import "math"

const (
	coverageSeed = 1
	lastBucket   = 9999.9
)

// timeline is the list of the instants of a schedule in milliseconds, in ascending order.
type timeline []int64

// with relies on the node, which stores only valid schedules.
func (t timeline) with(at string) timeline {
	ms, _ := parseInstant(at)
	return append(t, ms)
}

// passed returns the number of instants up to nowMs.
func (t timeline) passed(nowMs int64) (count int) {
	for count < len(t) && t[count] <= nowMs {
		count++
	}
	return count
}

// share is the range of buckets of one variation.
type share struct {
	variation string
	end       float64 // The first bucket after the range.
	split     *Outcome
	unsplit   *Outcome // For contexts without a subject.
	forAll    *Outcome // The same while the share has all the weight.
}

// schedule has the shares of a rollout before its first step, and after each step.
type schedule struct {
	stages   [][]share
	starts   timeline
	isLinear bool
	clock    Clock
}

func (s *schedule) shareOf(bucket float64) *share {
	stage, progress := 0, 0.0
	if len(s.starts) > 0 {
		nowMs := s.clock()
		if stage = s.starts.passed(nowMs); s.isLinear && stage > 0 && stage < len(s.starts) {
			progress = float64(nowMs-s.starts[stage-1]) / float64(s.starts[stage]-s.starts[stage-1])
		}
	}
	shares := s.stages[stage]
	for index := range len(shares) - 1 {
		end := shares[index].end
		if progress > 0 {
			// The conversion prevents a fused multiplication, which would round differently than a node.
			end += float64((s.stages[stage+1][index].end - end) * progress)
		}
		if bucket < end {
			return &shares[index]
		}
	}
	return &shares[len(shares)-1]
}

// withoutSubject does not miss the subject if every subject gets the same share, as at 0%.
func (s *schedule) withoutSubject(bucket float64) *Outcome {
	served := s.shareOf(bucket)
	if served == s.shareOf(0) && served == s.shareOf(lastBucket) {
		return served.forAll
	}
	return served.unsplit
}

func (fc *flagCompiler) rollout(r *rollout, reason, ruleID string) step {
	b := compileBuckets(r.bucketing, fc.Key, fc.builder.clock)
	if b == nil {
		return fc.leaveToNode()
	}
	sharesOf := func(weights []weight) (shares []share) {
		end := 0.0
		for _, w := range weights {
			end = math.Round((end+w.Weight)*10) / 10
			split := fc.fixed(w.Variation, "SPLIT", ruleID)
			if split.ErrorCode == "" && (fc.Experiment != nil || r.Guards != nil || r.Bandit != nil || r.WaitingSteps != nil) {
				split.Exposed, split.Version = b.subject, fc.Version
			}
			unsplit := fc.fixed(w.Variation, "DEFAULT", ruleID)
			unsplit.SubjectMissing = unsplit.ErrorCode == ""
			shares = append(shares, share{w.Variation, end, split, unsplit, fc.fixed(w.Variation, "DEFAULT", ruleID)})
		}
		return shares
	}
	s := &schedule{stages: [][]share{sharesOf(r.Weights)}, isLinear: r.Curve == "linear", clock: fc.builder.clock}
	for _, planned := range r.Schedule {
		s.stages, s.starts = append(s.stages, sharesOf(planned.Weights)), s.starts.with(planned.At)
	}
	offVariation := fc.OffVariation
	isOff := func(one *share) bool { return offVariation != nil && one.variation == *offVariation }
	// False also means off, unless the other share has the off variation.
	isOffForAll := func(first, other *share) bool {
		return first == s.shareOf(lastBucket) && first.forAll.ErrorCode == "" &&
			(isOff(first) || first.forAll.Value == false && !isOff(other))
	}
	return func(c Context, _ *memo) *Outcome {
		switch subject, ok := b.subject(c); {
		case ok:
			return s.shareOf(b.bucket(subject)).split
		case b.withoutSubject == firstWeight:
			return s.withoutSubject(0)
		case b.withoutSubject == lastWeight:
			if first := s.shareOf(0); isOffForAll(first, s.shareOf(math.Inf(1))) {
				return first.forAll
			}
			return s.withoutSubject(math.Inf(1))
		case reason != "TARGETING_MATCH":
			// After the fallthrough comes the caller's default, which could turn on a flag at 0%.
			if first := s.shareOf(0); isOffForAll(first, first) {
				return first.forAll
			}
		}
		return nil
	}
}

// coverage returns whether a subject takes part in a rollout, which can be nil. Contexts without a subject do,
// unless nobody does.
func coverage(r *rollout, flagKey string) func(Context) bool {
	if r == nil || r.Coverage == nil {
		return func(Context) bool { return true }
	}
	b, covered := ownBuckets(r.bucketing, flagKey, coverageSeed), *r.Coverage
	return func(c Context) bool {
		subject, ok := b.subject(c)
		return covered > 0 && (!ok || b.bucket(subject) < covered)
	}
}
