namespace Strongroom.EndToEnd.Tests.Durability;

/// <summary>The commands that bring a KMS back: after older copies were put back, and after its only server was withdrawn.</summary>
[Trait("Suite", "stories")]
public sealed class KmsRecoveryTests : IDisposable
{
    private const string Script = """
        run() { "$REPOSITORY/strongroom" "$@" --dir "$PWD/d"; }
        as_admin() { run "$@" --as admin --as-password-file d/customer/admin.password; }
        . "$REPOSITORY/tests/system/expect.sh"
        decrypts() { [ "$(aws kms decrypt --ciphertext-blob fileb://secret --query Plaintext --output text)" = aGVsbG8= ]; }
        server() { grep -o 'kms-[^"]*' d/kms/kms.json; }
        put_back() { run stop; rm d/clusters/*/store.db* d/kms/records/kms.db*; cp -p copy/store.db* d/clusters/*/; cp -p copy/kms.db* d/kms/records; run up || true; }
        trap 'run stop >/dev/null 2>&1' EXIT
        run quickstart >/dev/null 2>&1
        . d/env
        printf hello >message
        key=$(aws kms create-key --query KeyMetadata.KeyId --output text)
        aws kms encrypt --key-id "$key" --plaintext fileb://message --query CiphertextBlob --output text | base64 -d >secret
        run stop; mkdir copy; cp -p d/clusters/*/store.db* d/kms/records/kms.db* copy; run up

        first=$(server)
        refused "already has a KMS" as_admin kms enable
        as_admin kms server delete "$first"
        refused "strongroom kms enable" as_admin store accept
        as_admin kms enable
        [ "$(server)" != "$first" ]
        decrypts

        # This store has the first identity again, and lacks the second one.
        aws kms disable-key --key-id "$key"
        put_back
        refused "strongroom kms enable" as_admin store accept
        as_admin kms server delete "$first"
        refused "strongroom store accept" as_admin kms enable
        as_admin store accept
        decrypts

        run stop; rm copy/*; cp -p d/clusters/*/store.db* d/kms/records/kms.db* copy; cp -a d/kms older-kms; run up
        as_admin user create later --role crypto-user --password-file d/customer/admin.password
        aws kms disable-key --key-id "$key"
        run stop; rm -r d/kms; mv older-kms d/kms
        put_back
        as_admin store accept >said 2>&1 || { cat said >&2; exit 1; }
        grep -q "KMS's records are accepted" said
        decrypts
        run status

        # This store lacks the present identity and the epoch of the metadata key.
        run stop; rm copy/*; cp -p d/clusters/*/store.db* copy; run up
        as_admin kms rotate
        run stop; rm d/clusters/*/store.db*; cp -p copy/store.db* d/clusters/*/; run up || true
        refused "strongroom kms rotate" as_admin store accept
        as_admin kms rotate
        decrypts

        """;

    private readonly Scratch _scratch = new();

    [Fact]
    public void Keys_work_after_the_server_was_replaced_and_after_older_copies_were_accepted()
    {
        var environment = new Dictionary<string, string>
        {
            ["REPOSITORY"] = Programs.Repository,
            ["PATH"] = "/usr/sbin:/usr/bin:/sbin:/bin",
            ["AWS_EC2_METADATA_DISABLED"] = "true",
        };
        Programs.Run("bash", ["-e", "-o", "pipefail", "-c", Script], environment, folder: _scratch.Folder).MustSucceed();
    }

    public void Dispose() => _scratch.Dispose();
}
