# The store for backups stalls, refuses and damages. The last whole backup must restore everything.
create-kms-key 0
back-up 0
stall-region 0
unmount-region 0
days-pass 1
mount-region 0
create-key 0
back-up 0
damage-backup 0
minutes-pass 16
restore-elsewhere 0
use-kms-key 0
