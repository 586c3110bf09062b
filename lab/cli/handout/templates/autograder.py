"""The entry point for Classroom 50, which runs it in a student's checkout.

It runs the Gradescope autograder in the archive beside it, and converts that result into result.json.
"""

import json
import math
import os
import shutil
import subprocess
import sys
import tempfile
import textwrap
import time
from pathlib import Path
from typing import Any

# GitHub limits the text of a release to 125,000 characters.
FEEDBACK_CHARACTERS_MAX = 100_000
INCOMPLETE = "This submission has no score yet. Classroom 50 shows that as 0 of 0."
VARIABLES = {
    "classroom": "CLASSROOM",
    "assignment": "ASSIGNMENT",
    "assignment_type": "ASSIGNMENT_TYPE",
    "owner": "OWNER",
    "submission": "SUBMISSION_TAG",
    "commit": "COMMIT_URL",
    "release": "RELEASE_URL",
    "review": "REVIEW_URL",
}


def grade(archive: Path) -> Any:
    """Returns Gradescope's results.json. The scripts need root, to run the submission as another user."""
    root = Path(tempfile.mkdtemp(prefix="raft-lab-", dir=os.environ.get("RUNNER_TEMP")))
    source = root / "source"
    shutil.unpack_archive(archive, source)
    shutil.copytree(".", root / "submission", symlinks=True, ignore=shutil.ignore_patterns(".git"))
    shutil.copy(source / "run_autograder", root)
    (root / "results").mkdir()
    bash = ["bash"] if os.geteuid() == 0 else ["sudo", "--non-interactive", "bash"]
    subprocess.run([*bash, str(source / "setup.sh"), str(source)], check=True)
    subprocess.run([*bash, str(root / "run_autograder")], check=True)
    return json.loads((root / "results/results.json").read_bytes())


def main() -> None:
    result, release = Path("result.json"), Path("release-body.md")
    for committed in (result, release):
        committed.unlink(missing_ok=True)
    identity = {field: os.environ[variable] for field, variable in VARIABLES.items()}
    archives = list(Path(__file__).parent.glob("*.zip"))
    if len(archives) != 1:
        sys.exit(f"Expected one archive of 'raft-lab new gradescope' beside this script, but found {len(archives)}.")
    graded = grade(archives[0])
    # A rejected or ungraded upload has no tests, which Classroom 50 would show as a pass.
    whole = {"name": "submission", "score": 0, "max_score": 0, "output": ""}
    parts = graded.get("tests", [{**whole, "status": "failed"} if "score" in graded else whole])
    # Classroom 50 has no result without a score: it would record an error as 0 of 0, and drop the feedback.
    notice = [] if all("status" in part for part in parts) else [INCOMPLETE]
    feedback = "\n\n".join([*notice, graded["output"], *(f"{part['name']}: {part['output']}" for part in parts)])
    # Classroom 50 accepts only whole points.
    tests = [
        {
            "test-name": part["name"] if "status" in part else f"{part['name']} (not graded yet)",
            "passed": part.get("status") == "passed",
            "score": math.ceil(part["score"]),
            "max-score": math.ceil(part["max_score"]),
        }
        for part in parts
    ]
    totals = {field: sum(test[field] for test in tests) for field in ("score", "max-score")}
    header = {"schema": "classroom50/result/v1", "datetime": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())}
    result.write_text(json.dumps({**header, **identity, **totals, "tests": tests}))
    release.write_text(textwrap.indent(feedback, "    ")[:FEEDBACK_CHARACTERS_MAX], encoding="utf-8")


if __name__ == "__main__":
    main()
