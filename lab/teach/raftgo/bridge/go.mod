module bridge

go 1.15
