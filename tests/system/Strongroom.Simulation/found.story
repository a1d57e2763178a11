# Sequences that have shown defects. Generated stories change with the table of acts, so these are kept here.
create-key 0
use-key 0
create-kms-key 0
use-kms-key 0

# KMIP objects must survive all that follows. One is destroyed, and is restored after the loss of the machine.
create-kmip-client 0
register-object 0
register-object 0 PowerLoss 30
register-object 1
destroy-object 0

# A deleted access key must stay deleted, whichever folder goes back.
create-access-key 0
copy-disk 0
delete-access-key 0
old-endpoint-folder 0

# An accepted older store must keep the newer domain keys. A store that fails while it is closed must release its lock.
rotate-metadata-key 0
old-cluster-store 0 StoreFails 1

# The evidence must show the acceptance of older KMS records.
change-grant 0
old-kms-folder 0

# A store that can't be opened on a full disk must leave no connection open.
restart-hsm 0 FullDisk 1
use-key 0 PowerLoss 1

# A new HSM must have the KMS's keys when its addition is acknowledged.
replace-hsms 0

# A due rotation must not block the enrolment of a KMS server.
schedule-rotation 7
days-pass 7
withdraw-kms-server 0

# status must report a certificate that was issued while the clock was ahead.
install-certificate 8 WrongClock

# An interrupted restore can be repeated.
back-up 0
lose-machine 0 PowerLoss 150
restore-object 0
collect-evidence 0

# An older backup must replace the KMS that DIR has.
restore-in-place 1

# The HSMs must destroy their old keys.
thief 0
