# Three machines, with faults that generated stories seldom combine.
create-key 0 @0
create-kms-key 0 @1
create-access-key 0 @1

# Users and secrets must stay when the stores go back, although the secret's key material is lost.
copy-disk 0 @0
delete-access-key 0 @2
change-grant 0 @1
rotate-kms-key 0 @0
create-vault-token 0 @0
add-vault-secret 0 @2
old-cluster-store 0 @1
old-endpoint-folder 0 @2

# A machine is cut off during a rotation, and until its certificates have expired.
withdraw-kms-server 0 @2
cut-off-machine 0 @1
rotate-metadata-key 0 @0
months-pass 13 @0
machine-returns 0 @0

# Interrupted commands can be repeated.
lose-machine 0 PowerLoss 20 @0
add-machine 0 PowerLoss 150 @0
thief 0 @1
restore-in-place 2 Kill 200 @1
add-machine 0 FullDisk 250 @0
