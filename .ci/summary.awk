# Reads the expected reasons for skips, and then the log of all steps. Exits with 1 if anything has failed.
# Often only the end of a long log is kept, so the summary repeats the first failures.

NR == FNR {
  if ($0 != "" && $0 !~ /^#/) expected[$0]
  next
}

function isExpected(line, reason) {
  for (reason in expected) if (index(line, reason)) return 1
  return 0
}

# A skipped test's name may have several lines, and its reason is the next indented one.
# An explicit test belongs to another step, so it is no skip.
test != "" && /^  / && !/due to explicit test filtering/ {
  skipped++
  if (!isExpected($0)) {
    failed++
    print "Unexpected skip of " test ":" $0
  }
}
/^  / { test = "" }
/^skipped / { test = $2 }

/^failed / && ++repeated <= 10 { linesToRepeat = 8 }
linesToRepeat-- > 0 { print substr($0, 1, 400) }

# The totals of `dotnet test` and of Node.
/^ +succeeded: [0-9]+$/ || /^[^ ]+ pass [0-9]+$/ { passed += $NF }
/^ +failed: [0-9]+$/ || /^[^ ]+ fail [0-9]+$/ { failedInStep += $NF }
/^[^ ]+ skipped [0-9]+$/ {
  skipped += $NF
  failedInStep += $NF
}

/^== [^ ]+ ended with code / {
  if ($6 != 0 && failedInStep == 0) {
    failedInStep = 1
    for (line = FNR - 20; line < FNR; line++) if (line > stepStart) print recent[line % 20]
  }
  minutes = minutes sprintf("%7.1f %s%s\n", $8 / 60, $2, failedInStep ? " FAILED; to repeat it: .ci/run " $2 : "")
  failed += failedInStep
  failedInStep = 0
  stepStart = FNR
}
{ recent[FNR % 20] = substr($0, 1, 400) }

END {
  printf "== minutes per step\n%s%d passed, %d failed, %d skipped\n", minutes, passed, failed, skipped
  exit (failed > 0)
}
