module flags.test/service

go 1.26.0

require (
	flagsmesh v0.0.0
	flagsmesh/openfeature v0.0.0-00010101000000-000000000000
	github.com/open-feature/go-sdk v1.20.0
)

require go.uber.org/mock v0.6.0 // indirect

replace flagsmesh => ../../../../clients/go

replace flagsmesh/openfeature => ../../../../clients/go/openfeature
