module my-node

go 1.27.0
