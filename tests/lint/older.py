# SPDX-License-Identifier: MIT
"""Tells the new files of a tree from the older ones, which the commit named in older.txt has, moved or not."""
import os
import subprocess
import tempfile

LIST = "tests/lint/older.txt"
# Recordings are copies of released files.  They count neither as new files nor as moved older files.
RECORDINGS = "tests/released/recordings/"


def git(*arguments, feed=(), env=None):
    """Runs git and returns its output, split at NUL.  The items of `feed` are its input, each ended by NUL."""
    done = subprocess.run(["git", *arguments], check=True, stdout=subprocess.PIPE, env=env,
                          input=b"".join(os.fsencode(item) + b"\0" for item in feed))
    return [os.fsdecode(item) for item in done.stdout.split(b"\0") if item]


def git_line(*arguments, **more):
    return git(*arguments, **more)[0].rstrip("\n")


def succeeds(*arguments):
    return subprocess.run(["git", *arguments], capture_output=True).returncode == 0


def read_list():
    """Returns the commit that older.txt names, and for each of its paths the beginning of the blob's hash."""
    with open(LIST, encoding="utf-8") as lines:
        rows = [line.rstrip("\n").split(" ", 1) for line in lines if not line.startswith("#")]
    return rows[0][1], {path: blob for blob, path in rows[1:]}


def make_scratch(directory, is_repository):
    """Creates a scratch repository that can read the real one's objects, and returns git's environment for it."""
    env = {name: value for name, value in os.environ.items() if not name.startswith("GIT_")}
    git("init", "--quiet", "--bare", directory, env=env)
    if is_repository:
        with open(os.path.join(directory, "objects/info/alternates"), "wb") as alternates:
            alternates.write(os.fsencode(os.path.abspath(git_line("rev-parse", "--git-path", "objects"))) + b"\n")
    return {**env, "GIT_DIR": directory, "GIT_WORK_TREE": os.getcwd()}


def changes(words):
    """Yields (old path, new path) for each file in the output of `--name-status -z`; a deleted file has None."""
    words = iter(words)
    for status in words:
        yield next(words), next(words) if status.startswith("R") else None


def moved_by_history(commit, listed, scratch):
    """Returns the new paths of older files, from the renames in each commit and in one diff over all commits."""
    options = ["--find-renames", "-l0", "--diff-filter=RD", "--name-status", "-z"]
    paths = ["--", ".", f":(exclude){RECORDINGS}"]
    steps = git("log", "--reverse", "--topo-order", "--format=", "--no-show-signature",
                *options, f"{commit}..HEAD", *paths)
    last = ["diff-index", "--cached", *options]
    steps += git(*last, git_line("rev-parse", "HEAD^{tree}"), *paths, env=scratch)
    moved = set()
    for old, new in changes(steps):
        if new is not None and (old in listed or old in moved):
            moved.add(new)
        moved.discard(old)
    tree = git_line("rev-parse", commit + "^{tree}")
    return moved | {new for _, new in changes(git(*last, tree, *paths, env=scratch))}


def moved_by_content(listed, scratch):
    """Returns the files that equal a missing older file byte for byte, at most one for each missing file."""
    gone = [blob for path, blob in listed.items() if not os.path.lexists(path)]
    moved = set()
    for entry in git("ls-files", "--stage", "-z", env=scratch):
        head, path = entry.split("\t", 1)
        same = [blob for blob in gone if head.split()[1].startswith(blob)]
        if same and path not in listed:
            gone.remove(same[0])
            moved.add(path)
    return moved


def split():
    """Returns the new files below the working directory, the older ones, and a note for the user or None."""
    commit, listed = read_list()
    is_repository = os.path.lexists(".git") and succeeds("rev-parse", "--verify", "HEAD")
    with tempfile.TemporaryDirectory() as directory:
        scratch = make_scratch(directory, is_repository)
        found = git("ls-files", "--cached", "--others", "--exclude-standard", "-z",
                    env=None if is_repository else scratch)
        files = sorted(path for path in set(found)
                       if os.path.isfile(path) and not os.path.islink(path) and not path.startswith(RECORDINGS))
        git("update-index", "--add", "-z", "--stdin", feed=files, env=scratch)
        if is_repository and succeeds("cat-file", "-e", commit + "^{commit}"):
            moved, note = moved_by_history(commit, listed, scratch), None
        else:
            moved = moved_by_content(listed, scratch)
            note = (f"git does not have the commit {commit[:7]} here, so {LIST} alone decides: a file that was moved "
                    "and edited counts as new.  A full clone can tell these, too.")
    older = {path for path in files if path in listed or path in moved}
    return [path for path in files if path not in older], sorted(older), note
