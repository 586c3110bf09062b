# Prints the Makefile's targets by group for `make help`, wrapped at 100 columns.
BEGIN { FS = ":.*## "; width = 100; indent = 24 }

/^##@ / { printf "%s%s:\n", groups++ ? "\n" : "", substr($0, 5) }

/^[a-z-]+:.*## [^#]/ {
  sub(/ # .*/, "")
  line = sprintf("  %-" indent "s", $1)
  count = split($2, words, " ")
  for (i = 1; i <= count; i++) {
    if (length(line " " words[i]) > width) {
      print line
      line = sprintf("  %-" indent "s", "")
    }
    line = line " " words[i]
  }
  print line
}
