$ strongroom user create audited --password-file $PASSWORD $ADMINS
$ login audited:wrong-password
[exit 1]
$ generate-key audited:password1 audited-key
{KEY}
$ strongroom audit list --hsm-user audited --since 1h $ADMIN
$HSM admin CreateUser audited CKR_OK
$HSM - Login audited CKR_PIN_INCORRECT
$HSM audited GenerateKey $KEY CKR_OK
! shop
$ strongroom audit list --hsm-user audited --failures $ADMIN
CKR_PIN_INCORRECT
! CKR_OK
$ strongroom audit list --hsm-user audited --operation login --result ok $ADMIN
Login
! GenerateKey
! CKR_PIN_INCORRECT
$ strongroom audit list --hsm-user audited --until 2020-01-01 $ADMIN
! Login
$ strongroom audit list --hsm-user audited --since 2099-01-01 $ADMIN
! Login
$ strongroom audit list --hsm-key audited-key --json $ADMIN
GenerateKey
2> {"note":
! Login
! $HSM audited GenerateKey
$ strongroom audit list --hsm-key audited-key $ADMIN
$HSM audited GenerateKey $KEY CKR_OK
! {"note":
$ strongroom audit list --hsm-key no-such-key $ADMIN
2> no key has the label no-such-key
[exit 1]
$ strongroom audit list --hsm-key $KEY $ADMIN
$HSM audited GenerateKey $KEY CKR_OK
! CreateUser
$ strongroom audit list --result CKR_NOTHING $ADMIN
2> CKR_NOTHING
[exit 1]
$ strongroom audit list --result 0x100000000 $ADMIN
2> 0x100000000 is neither a 32-bit number nor a known name
[exit 1]

# A label also finds a key that was destroyed in the period. The other filters still apply.
$ destroy-key audited:password1 $KEY
$ strongroom audit list --hsm-key audited-key --operation DestroyObject $ADMIN
$HSM audited DestroyObject $KEY CKR_OK
2> which have or had the label: $KEY.
! GenerateKey
$ strongroom audit list --hsm-key audited-key --since 2099-01-01 $ADMIN
2> no key has the label audited-key, or had it in this period.
[exit 1]
