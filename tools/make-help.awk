# Prints the Makefile's targets by group, wrapped at 80 columns.
# Variables: `groups` is a pattern for the groups to print, and `prefix` is removed from the targets' names.
BEGIN { FS = ":.*## "; width = 80; indent = 14 }

/^##@ / {
  shown = substr($0, 5) ~ groups
  if (shown) printf "%s%s:\n", printed++ ? "\n" : "", substr($0, 5)
}

shown && /^[a-z-]+:.*## [^#]/ {
  sub(/ # .*/, "")
  line = sprintf("  %-" indent "s", substr($1, length(prefix) + 1))
  count = split($2, words, " ")
  for (i = 1; i <= count; i++) {
    if (length(line " " words[i]) > width || (i == 1 && length(line) > indent + 2)) {
      print line
      line = sprintf("  %-" indent "s", "")
    }
    line = line " " words[i]
  }
  print line
}
