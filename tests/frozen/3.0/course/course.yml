title: My course
description: Distributed systems that you can run and break.
# language: en
# address: https://example.org/course/
# solutions: true

# Cells can read and load these files in the page, and so can everybody else.
# files: [data/*.txt]

# A page is a file of yours, or one of the workbook's lectures by its name.
parts:
  - title: Week 1
    pages:
      - syllabus.md
      - election.ipynb
      # - 01-mapreduce
      # - 05-raft
