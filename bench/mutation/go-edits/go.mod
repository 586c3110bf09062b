module go-edits

go 1.27.0
