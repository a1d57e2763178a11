namespace Strongroom.AdminCli.Terminal;

internal sealed partial record EarlierSpelling
{
    // The earlier command | the present one, if it differs | options, each with its present option or argument | the options that choose this row
    // A name in capitals is an argument.
    // The first row of a present command gives the name of its events in the trail, which users' alert rules match.
    private const string Table = """
        admin create | | --from>--from-file
        app bundle | bundle create
        approve | | --ca>--ca-folder
        audit add-receiver | audit receiver create | --name>NAME
        audit list | | --key>--hsm-key --user>--hsm-user
        backup | backup create
        backup expire | backup prune | --from>--repository --including-last>--including-last-of
        backup list | | --from>--repository
        backup region | backup repository
        backup region expire | backup repository expire | REGION>--region
        backup region keep | backup repository keep | REGION>--region
        backup region list | backup repository list
        backup region store | backup repository set | --store>LOCATION --key>--region-key
        backup region set | backup repository set | REGION>--region --repository>LOCATION --key>--region-key
        backup test | backup verify | --user>--hsm-user
        ceremony certify | | --hsm>--hsm-dir --request>--csr
        ceremony change-passphrase | | --ca>--ca-folder
        ceremony shares | shares create
        certificate renew | | --ca>--ca-folder
        certificate renew-client-ca | cluster client-ca renew | --replace>--replace-anchor
        certificate renew-cluster | cluster certificate renew | --signed-cert>--certificate
        certificate renew-etcd | etcd certificate renew
        certificate renew-hsms | hsm certificate renew
        certificate renew-roots | ceremony renew
        certificate request | cluster certificate request
        cluster certificates | cluster certificate export
        cluster csr | cluster csr show
        cluster delete | | --cluster>CLUSTER
        cluster describe | cluster list
        cluster initialize | | --signed-cert>--certificate
        cluster rotate-key | cluster key rotate
        console | console login
        console oidc | console oidc disable | | --remove
        console oidc | console oidc enable | --role>--group-role --authority>--ca
        dev | | --label>--token-label
        endpoint certificate | endpoint certificate renew | --name>--host-name
        endpoint create | endpoint enable | --name>--host-name
        endpoint install-certificate | endpoint certificate install | --key>--certificate-key
        endpoint origins | endpoint cors set | --allow>ORIGIN | --allow --none
        endpoint origins | endpoint cors list
        endpoint proxies | endpoint proxy-protocol set | --allow>IP | --allow --none
        endpoint proxies | endpoint proxy-protocol list
        evidence | evidence create
        fips use | fips enable
        hsm add | hsm create
        hsm host | host
        hsm host add | host create | --address>ADDRESS
        hsm host admit | hsm admit | --application>FILE
        hsm host enroll | hsm enroll
        hsm host join | hsm join | --admission>FILE
        hsm host leave | hsm leave | --hsm>HSM
        hsm host remove | host delete | --address>ADDRESS
        hsm remove | hsm delete | --hsm>HSM
        hsm restart | | --hsm>HSM
        hsm set-address | | --hsm>HSM
        hsm set-root-of-trust | root-of-trust set | --root-of-trust>KIND
        hsm zeroize | | --hsm>HSM
        iam account create | | --number>NUMBER
        iam api | iam
        iam api disable | iam disable
        iam api enable | iam enable
        iam api show | iam show
        iam end-sessions | iam session revoke
        iam group add | | --group>GROUP
        iam group create | | --group>GROUP
        iam group delete | | --group>GROUP
        iam group remove | | --group>GROUP
        iam key | iam access-key
        iam key create | iam access-key create
        iam key delete | iam access-key delete | --access-key-id>ID
        iam key disable | iam access-key disable | --access-key-id>ID
        iam key enable | iam access-key enable | --access-key-id>ID
        iam key list | iam access-key list
        iam policy delete | | --name>NAME --role>--iam-role
        iam policy put | iam policy create | --name>NAME --file>--policy-file --role>--iam-role
        iam provider | iam oidc-provider
        iam provider delete | iam oidc-provider delete | --issuer>ISSUER
        iam provider list | iam oidc-provider list
        iam provider put | iam oidc-provider create | --issuer>ISSUER
        iam role create | | --role>NAME --trust>--trust-policy-file
        iam role delete | | --role>NAME
        iam role update | iam role set | --role>NAME --trust>--trust-policy-file
        iam user create | | --user>NAME --name>NAME --username>NAME
        iam user delete | | --user>NAME --name>NAME --username>NAME
        init | | --name>--host-name
        kmip create-client | kmip client create | --name>NAME --key>--kms-key --certificate>--client-cert
        kmip create-key | kmip object create | --name>NAME
        kmip destroy | kmip object delete | --id>ID
        kmip list-clients | kmip client list
        kmip list-objects | kmip object list
        kmip list-scopes | kmip scope list
        kmip move-scope | kmip scope set | --scope>SCOPE --key>--kms-key
        kmip rename | kmip object rename | --id>ID --name>NEW-NAME
        kmip renew-client | kmip client renew | --name>NAME --client>NAME --certificate>--client-cert
        kmip restore | kmip object restore | --id>ID
        kmip revoke | kmip object revoke | --id>ID
        kmip revoke-client | kmip client revoke | --name>NAME --client>NAME
        kmip serve | kmip enable | --key>--kms-key
        kms access | kms access show
        kms create | kms enable
        kms domain-keys | kms domain-key list
        kms partner add | kms partner create | --name>NAME --address>--address-file
        kms partner address | kms address export | --file>--out
        kms partner remove | kms partner delete | --name>NAME
        kms receive-key | kms key import | --file>FILE
        kms replace-policy | kms policy replace | --key>KEY
        kms restore-records | kms record restore | --from>--from-dir
        kms rotate-key | kms rotate
        kms seed | | --file>FILE
        kms send-key | kms key export | --key>KEY --address>--address-file --file>--out
        kms servers | kms server list
        kms set-aside | kms record set-aside
        kms withdraw | kms server delete | --name>NAME
        machine remove | machine delete
        machine set-address | | --address>ADDRESS
        migrate kms | | --out>--reverse
        migrate pkcs11 | | --out>--reverse --token>--token-label
        restore | | --from>--repository --key>--region-key --without-region-store>--drill
        trail follow | | --key>--kms-key --request>--request-id
        trail list | | --key>--kms-key --request>--request-id
        trail verify | | --path>--folder --days>--keep-log-days
        usage | usage show
        user change-password | | --name>NAME --user>NAME --username>NAME
        user create | | --name>NAME --user>NAME --username>NAME
        user delete | | --name>NAME --user>NAME --username>NAME
        vault add-secret | vault secret create | --id>ID --key>--kms-key
        vault create-token | vault token create | --name>NAME
        vault delete-token | vault token delete | --name>NAME
        vault rename-secret | vault secret rename | --id>ID
        vault serve | vault enable
        volume attach | volume mount | --file>FILE --at>FOLDER
        volume copy | | --file>FILE --key>--kms-key --to>COPY
        volume create | | --file>FILE --key>--kms-key
        volume describe | volume show | --file>FILE
        volume detach | volume unmount | --file>FILE
        xks add-credential | xks credential create
        xks add-store | xks key-store create | --prefix>PREFIX --key>--hsm-key
        xks list | xks key-store list
        xks remove-credential | xks credential delete | --access-key-id>ID
        xks remove-store | xks key-store delete | --prefix>PREFIX
        xks serve | xks enable | --user>--hsm-user --name>--hsm-user --username>--hsm-user
        """;

    // These apply to each command that has the option on the right.
    private const string GeneralRenamings = "--token>--token-file --listen>--address --name>--user --username>--user";

    /// <summary>Second names of commands and groups. The table above then applies to the name on the right.</summary>
    public static IReadOnlyDictionary<string, string> Synonyms { get; } =
        new Dictionary<string, string>
        {
            ["region"] = "backup region",
            ["host add"] = "hsm host add",
            ["host remove"] = "hsm host remove",
            ["host enroll"] = "hsm host enroll",
            ["host admit"] = "hsm host admit",
            ["host join"] = "hsm host join",
            ["host leave"] = "hsm host leave",
            ["kms epochs"] = "kms domain-keys",
            ["cluster create-user"] = "user create",
            ["cluster list-users"] = "user list",
            ["cluster delete-user"] = "user delete",
            ["cluster change-password"] = "user change-password",
            ["volume list"] = "volume describe",
        };
}
