module go-edits

go 1.22
