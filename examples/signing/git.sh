. "$here/openpgp.sh"
say "Git: sign a commit, and check with git verify-commit"
git init --quiet --initial-branch main project
git -C project -c user.name="Example Signer" -c user.email=signer@example.test commit --quiet --allow-empty --gpg-sign --message "Release 1.0"
shows "Good signature" git -C project verify-commit HEAD
