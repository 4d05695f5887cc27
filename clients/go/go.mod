module flagsmesh

go 1.23
