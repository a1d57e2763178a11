namespace Strongroom.Kms.Tests.Access;

public sealed partial class AccessTableTests
{
    // Written by hand from AWS's rules.
    //
    // caller       The caller's own policies: "may" allows all of KMS, "none" has no policies, "never" denies all of KMS, and "red" allows it with the
    //              encryption context team=red. "role" and "norole" are sessions of roles.
    //              "foreign" (allowed everything) and "noforeign" (without policies) are users of another account.
    // key policy   The principal that may use all of KMS: the account, the caller by name, the caller's account, or the caller with team=red.
    //              "nobody" allows only the test's own admin. "denied" allows the account, but denies the caller.
    // grant        The granted operations and their constraint: =red for exactly team=red, +red for at least that.
    //              "other:" grants them to another principal, "account:" to the caller's account.
    // context      The encryption context of the data.
    private const string Table = """
        caller     operation            key policy       grant                       context     result

        # If the key policy allows the account, the users' own policies decide.
        may        Encrypt              account          -                           -           yes
        none       Encrypt              account          -                           -           no
        never      Encrypt              account          -                           -           no
        role       Encrypt              account          -                           -           yes
        norole     Encrypt              account          -                           -           no
        red        Encrypt              account          -                           red         yes
        red        Encrypt              account          -                           blue        no
        red        Encrypt              account          -                           -           no
        foreign    Encrypt              account          -                           -           no

        # In the key's account, a principal that the key policy names needs no other permission.
        may        Encrypt              caller           -                           -           yes
        none       Encrypt              caller           -                           -           yes
        never      Encrypt              caller           -                           -           no
        role       Encrypt              caller           -                           -           yes
        norole     Encrypt              caller           -                           -           yes
        may        Encrypt              nobody           -                           -           no
        role       Encrypt              nobody           -                           -           no
        none       Encrypt              caller-if-red    -                           red         yes
        none       Encrypt              caller-if-red    -                           red,x       yes
        none       Encrypt              caller-if-red    -                           blue        no
        none       Encrypt              caller-if-red    -                           -           no

        # A denial wins over everything.
        may        Encrypt              denied           -                           -           no
        role       Encrypt              denied           -                           -           no
        may        Encrypt              denied           Encrypt                     -           no
        never      Encrypt              nobody           Encrypt                     -           no
        never      Encrypt              caller           Encrypt                     -           no

        # Another account needs both: the key's policy and the caller's own.
        foreign    Encrypt              caller           -                           -           yes
        noforeign  Encrypt              caller           -                           -           no
        foreign    Encrypt              callers-account  -                           -           yes
        noforeign  Encrypt              callers-account  -                           -           no
        foreign    Encrypt              nobody           -                           -           no

        # Only the key's own account can use some operations.
        foreign    Decrypt              caller           -                           -           yes
        foreign    GenerateDataKey      caller           -                           -           yes
        foreign    DescribeKey          caller           -                           -           yes
        foreign    GetKeyRotationStatus caller           -                           -           yes
        foreign    ListGrants           caller           -                           -           yes
        foreign    CreateGrant          caller           -                           -           yes
        foreign    RevokeGrant          caller           -                           -           yes
        foreign    GetKeyPolicy         caller           -                           -           no
        foreign    PutKeyPolicy         caller           -                           -           no
        foreign    ListResourceTags     caller           -                           -           no
        foreign    TagResource          caller           -                           -           no
        foreign    DisableKey           caller           -                           -           no
        foreign    EnableKeyRotation    caller           -                           -           no
        foreign    RotateKeyOnDemand    caller           -                           -           no
        foreign    ScheduleKeyDeletion  caller           -                           -           no
        foreign    ReplicateKey         caller           -                           -           no
        foreign    GetKeyLastUsage      caller           -                           -           no
        foreign    CreateAlias          caller           -                           -           no

        # Only the caller's own policies decide whether it can list the aliases of a key.
        may        ListAliases          account          -                           -           yes
        may        ListAliases          nobody           -                           -           yes
        may        ListAliases          denied           -                           -           yes
        none       ListAliases          caller           -                           -           no
        never      ListAliases          caller           -                           -           no
        foreign    ListAliases          caller           -                           -           no

        # A grant allows only its operations, and only to its grantee.
        none       Encrypt              nobody           Encrypt                     -           yes
        none       Decrypt              nobody           Encrypt                     -           no
        none       GenerateDataKey      nobody           Encrypt                     -           no
        none       DescribeKey          nobody           Encrypt                     -           no
        none       DescribeKey          nobody           Encrypt,DescribeKey         -           yes
        none       DisableKey           nobody           Encrypt,DescribeKey         -           no
        none       Encrypt              nobody           other:Encrypt               -           no
        role       Encrypt              nobody           Encrypt                     -           yes
        norole     Encrypt              nobody           Encrypt                     -           yes
        foreign    Encrypt              nobody           Encrypt                     -           yes
        may        Encrypt              nobody           account:Encrypt             -           yes
        none       Encrypt              nobody           account:Encrypt             -           no
        none       ReEncrypt            nobody           ReEncryptFrom               -           yes
        none       ReEncrypt            nobody           ReEncryptTo                 -           no
        none       ReEncrypt to         nobody           ReEncryptTo                 -           yes
        none       ReEncrypt to         nobody           ReEncryptFrom               -           no

        # Constraints of grants apply to the encryption context, if the operation has one.
        none       Encrypt              nobody           Encrypt=red                 red         yes
        none       Encrypt              nobody           Encrypt=red                 red,x       no
        none       Encrypt              nobody           Encrypt=red                 blue        no
        none       Encrypt              nobody           Encrypt=red                 -           no
        none       Encrypt              nobody           Encrypt+red                 red         yes
        none       Encrypt              nobody           Encrypt+red                 red,x       yes
        none       Encrypt              nobody           Encrypt+red                 blue        no
        none       Encrypt              nobody           Encrypt+red                 -           no
        none       Decrypt              nobody           Decrypt=red                 red         yes
        none       Decrypt              nobody           Decrypt=red                 blue        no
        none       GenerateDataKey      nobody           GenerateDataKey=red         red         yes
        none       GenerateDataKey      nobody           GenerateDataKey=red         blue        no
        none       DescribeKey          nobody           DescribeKey=red             -           yes

        # A caller who has only a grant can't delegate more than the grant allows. (CreateGrant asks for a grant of Encrypt.)
        none       CreateGrant          nobody           Encrypt                     -           no
        none       CreateGrant          nobody           CreateGrant                 -           no
        none       CreateGrant          nobody           CreateGrant,Encrypt         -           yes
        none       CreateGrant          nobody           CreateGrant,Encrypt=red     -           no
        none       CreateGrant          nobody           CreateGrant,Encrypt+red     -           no
        none       CreateGrant          nobody           CreateGrant,Decrypt         -           no
        none       RetireGrant          nobody           Encrypt                     -           no
        none       RetireGrant          nobody           Encrypt,RetireGrant         -           yes
        none       RevokeGrant          nobody           Encrypt,RetireGrant         -           no

        # If a request has two keys, the properties of one key do not affect access to the other.
        # (The other key, which everybody may use, has an alias and the tag team=red; the data are moved from or into the context team=red.)
        none       ReEncrypt            caller-if-red    -                           red         yes
        none       ReEncrypt            caller-if-red    -                           -           no
        none       ReEncrypt to         caller-if-red    -                           red         yes
        none       ReEncrypt to         caller-if-red    -                           -           no
        none       ReEncrypt            caller-if-tagged -                           -           no
        none       ReEncrypt to         caller-if-tagged -                           -           no
        none       ReEncrypt            caller-if-alias  -                           -           no
        none       ReEncrypt to         caller-if-alias  -                           -           no
        """;
}
