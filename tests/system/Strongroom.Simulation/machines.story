# Three machines. @N chooses the machine of an act, and every check asks all that serve.
create-key 0 @0
create-kms-key 0 @1
use-kms-key 0 @2
create-access-key 0 @1
begin-session 0 @2
create-vault-token 0 @1
add-vault-secret 0 @1

# A machine that was away must refuse what was withdrawn meanwhile.
cut-off-machine 0 @2
delete-access-key 0 @0
machine-returns 0 @0
stop-machine 0 @0
rotate-cluster-key 0 @0
machine-returns 0 @0

# The machine that has added the secret is lost, and another one replaces it. The removal ends all sessions.
lose-machine 0 @1
begin-session 0 @0
switch-mtls 0 @0
add-machine 0 @1

# The new machine's backup restores everything at another address.
back-up 0 @2
restore-elsewhere 0 @0
