using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Clusters;

/// <summary>A program on another host uses a cluster. The other host is a network namespace, joined to this one by a pair of virtual interfaces.</summary>
public sealed class OtherHostTests(OtherHostTests.Own own) : IClassFixture<OtherHostTests.Own>, IDisposable
{
    private const string Script = """
        . "$DIR/env"
        number=$((RANDOM % 250))
        here=10.213.$number.1
        host=sr-$$
        trap 'ip netns delete "$host"' EXIT
        ip netns add "$host"
        ip link add "sr$$" type veth peer name eth0 netns "$host"
        ip address add "$here/30" dev "sr$$"
        ip link set "sr$$" up
        ip -n "$host" address add "10.213.$number.2/30" dev eth0
        ip -n "$host" link set eth0 up

        strongroom hsm add --zone elsewhere --address "$here" --as admin --as-password-file "$DIR/customer/admin.password"
        token() { ip netns exec "$host" env STRONGROOM_PKCS11_CONFIG="$PWD/client.cfg" pkcs11-tool --module "$STRONGROOM_PKCS11_MODULE" --login --pin "$STRONGROOM_PIN" "$@"; }
        # What the client needs: the HSM's address and the CA, which its administrator was given.
        cp "$DIR/customer/customerCA.crt" ca.crt
        configure-pkcs11 -a "$here" --hsm-ca-cert "$PWD/ca.crt" --config-file "$PWD/client.cfg"
        token --keypairgen --key-type EC:prime256v1 --label remote --id 0e
        echo data >data
        token --sign --mechanism ECDSA-SHA256 --signature-format openssl --id 0e --input-file data --output-file signature
        cloudhsm-cli key generate-file --encoding pem --path public.pem --filter attr.label=remote attr.class=public-key >/dev/null
        openssl dgst -sha256 -verify public.pem -signature signature data
        """;

    private readonly Scratch _scratch = new();

    /// <summary>A deployment to which the tests add a second HSM.</summary>
    public sealed class Own : QuickstartDeployment;

    [Fact]
    public void A_program_on_another_host_uses_a_key()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Only root can make network namespaces.");
        var run = Programs
            .Run(
                "bash",
                ["-e", "-o", "pipefail", "-c", Script],
                new Dictionary<string, string> { ["DIR"] = own.Dir, ["PATH"] = "/usr/sbin:/usr/bin:/sbin:/bin" },
                folder: _scratch.Folder
            )
            .MustSucceed();
        Assert.EndsWith("Verified OK\n", run.Output, StringComparison.Ordinal);
    }

    public void Dispose() => _scratch.Dispose();
}
