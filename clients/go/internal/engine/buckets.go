package engine

import (
	"cmp"
	"crypto/sha1"
	"encoding/binary"
	"hash/fnv"
	"maps"
	"math"
	"math/bits"
	"slices"
	"strconv"
)

const (
	bucketsCount       = 10_000
	unleashVariantSeed = 86_028_157
	// stackBytes is the size of the hashed text that needs no allocation.
	stackBytes = 192
)

// withoutSubject is what a rollout serves to a context without a subject.
type withoutSubject uint8

const (
	lastWeight withoutSubject = iota
	firstWeight
	defaultRule
)

// buckets assigns subjects to buckets from 0 to below 10,000.
type buckets struct {
	subject        func(Context) (string, bool)
	bucket         func(subject string) float64
	withoutSubject withoutSubject
}

// compileBuckets returns nil for an unknown algorithm.
func compileBuckets(b bucketing, flagKey string, clock Clock) *buckets {
	name, hasName := b.BucketBy.(string)
	read := compileAttribute(cmp.Or(name, "targetingKey"))
	salt, parts := b.saltOr(flagKey), cmp.Or(b.Buckets, bucketsCount)
	switch b.Algorithm {
	case "", "flags":
		return ownBuckets(b, flagKey, 0)
	case "flagd":
		subject := func(c Context) (string, bool) {
			text := read(c).anyText()
			return text, hasName || text != ""
		}
		bucket := func(text string) float64 { return bucketOfPart(murmur32(salt, text, 0)*parts>>32, parts) }
		return &buckets{subject, bucket, defaultRule}
	case "goff":
		subject := func(c Context) (string, bool) {
			actual := read(c)
			return actual.text, actual.kind == kindString && actual.text != ""
		}
		bucket := func(text string) float64 {
			hash := fnv.New32a()
			hash.Write(joined(make([]byte, 0, stackBytes), salt, text))
			return bucketOfPart(uint64(hash.Sum32())%(parts*10)/10, parts)
		}
		return &buckets{subject, bucket, defaultRule}
	case "launchdarkly":
		return launchDarklyBuckets(read, b.saltOr(flagKey+"."+flagKey)+".")
	case "unleash":
		subject := unleashSubject(name, []string{"targetingKey", "sessionId"}, false, clock)
		return unleashBuckets(subject, salt+":", 0, cmp.Or(b.Buckets, 100))
	case "unleashVariants":
		subject := unleashSubject(name, []string{"targetingKey", "sessionId", "remoteAddress"}, true, clock)
		return unleashBuckets(subject, salt+":", unleashVariantSeed, cmp.Or(b.Buckets, 1000))
	}
	return nil
}

func (b bucketing) saltOr(fallback string) string {
	if b.Salt == nil {
		return fallback
	}
	return *b.Salt
}

func ownBuckets(b bucketing, flagKey string, seed uint32) *buckets {
	var reads []reader
	for names, index := valueOf(b.BucketBy), 0; index < names.size(); index++ {
		reads = append(reads, compileAttribute(names.item(index).text))
	}
	if reads == nil {
		reads = []reader{readTargetingKey}
	}
	subject := func(c Context) (string, bool) {
		for _, read := range reads {
			if text := read(c).subject(); text != "" {
				return text, true
			}
		}
		return "", false
	}
	suffix := ":" + b.saltOr(flagKey)
	bucket := func(text string) float64 { return float64(murmur32(text, suffix, seed) % bucketsCount) }
	return &buckets{subject, bucket, lastWeight}
}

func launchDarklyBuckets(read reader, prefix string) *buckets {
	subject := func(c Context) (string, bool) {
		actual := read(c)
		isWhole := actual.kind == kindNumber && actual.number == math.Trunc(actual.number)
		return actual.subject(), actual.kind == kindString || isWhole
	}
	bucket := func(text string) float64 {
		hash := sha1.Sum(joined(make([]byte, 0, stackBytes), prefix, text))
		share := float64(binary.BigEndian.Uint64(hash[:])>>4) / (1 << 60)
		return math.Floor(float64(share*bucketsCount)*10) / 10
	}
	return &buckets{subject, bucket, firstWeight}
}

func unleashBuckets(subject func(Context) (string, bool), prefix string, seed uint32, parts uint64) *buckets {
	bucket := func(text string) float64 { return bucketOfPart(murmur32(prefix, text, seed)%parts, parts) }
	return &buckets{subject, bucket, lastWeight}
}

func unleashSubject(name string, usual []string, drawsLot bool, clock Clock) func(Context) (string, bool) {
	names := []string{name}
	switch name {
	case "", "default":
		names, drawsLot = usual, true
	case "random":
		names, drawsLot = nil, true
	}
	reads := make([]reader, len(names))
	for index := range names {
		reads[index] = compileAttribute(names[index])
	}
	return func(c Context) (string, bool) {
		for _, read := range reads {
			if actual := read(c); actual.kind != kindMissing && (actual.kind != kindString || actual.text != "") {
				return actual.anyText(), true
			}
		}
		if !drawsLot {
			return "", false
		}
		// Stands for a random number, but is the same in all clients within a millisecond.
		lot := strconv.FormatInt(clock(), 10)
		for _, attribute := range slices.SortedFunc(maps.Keys(c), compareUTF16) {
			if actual := valueOf(c[attribute]); actual.kind == kindString || actual.kind == kindNumber {
				lot += "," + actual.subject()
			}
		}
		return lot, true
	}
}

func bucketOfPart(part, parts uint64) float64 { return float64(part * bucketsCount / parts) }

func joined(buffer []byte, first, second string) []byte {
	return append(append(buffer, first...), second...)
}

// murmur32 returns Appleby's MurmurHash3_x86_32 of first + second.
func murmur32(first, second string, seed uint32) uint64 {
	scramble := func(block uint32) uint32 { return bits.RotateLeft32(block*0xcc9e2d51, 15) * 0x1b873593 }
	rest, hash := joined(make([]byte, 0, stackBytes), first, second), seed
	for ; len(rest) >= 4; rest = rest[4:] {
		hash = bits.RotateLeft32(hash^scramble(binary.LittleEndian.Uint32(rest)), 13)*5 + 0xe6546b64
	}
	var tail uint32
	for index, b := range rest {
		tail |= uint32(b) << (8 * index)
	}
	hash ^= scramble(tail) ^ uint32(len(first)+len(second))
	hash = (hash ^ hash>>16) * 0x85ebca6b
	hash = (hash ^ hash>>13) * 0xc2b2ae35
	return uint64(hash ^ hash>>16)
}
