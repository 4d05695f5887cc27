module flags.test/service

go 1.23

require flagsmesh v0.0.0

replace flagsmesh => ../../../../clients/go
