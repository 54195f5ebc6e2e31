title: My course
description: Distributed systems that you can run and break.
tagline: Spring term
headline: Break it.
language: en-GB
address: https://example.org/course/
solutions: false

# Cells can read these files in the page, and so can everybody else.
files: [data/*.txt]

# A page is a file of yours, or one of the workbook's lectures by its name.
parts:
  - title: Week 1
    description: Elections.
    pages:
      - syllabus.md
      - page: election.ipynb
        needs: [syllabus.md]
      # - 01-mapreduce
      # - 05-raft
