module raftsim

go 1.23
