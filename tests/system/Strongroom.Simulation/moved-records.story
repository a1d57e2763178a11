# A new KMS server must open records that a restore has put in the place of others.
create-key 0 @1
use-key 0 @1
create-kms-key 0 @2
use-kms-key 0 @2
create-kms-key 0 @1
create-kmip-client 0 @0
register-object 0 @1
copy-disk 0 @2
minutes-pass 16 @1
schedule-deletion 11 @1
rotate-cluster-key 15 @2
copy-disk 4 @1
schedule-rotation 33 @1
wrap-key 33 PowerLoss 23 @2
minutes-pass 0 @2
switch-mtls 31 @1
thief 32 @2
create-access-key 19 CtrlC 1 @0
old-backup 28 @1
destroy-object 27 @1
old-backup 16 @0
restore-in-place 5 Kill 688 @2
minutes-pass 18 @2
use-kms-key 28 @0
days-pass 24 @2
rotate-cluster-key 24 @2
begin-session 9 @2
add-machine 33 @0
