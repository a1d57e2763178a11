using Strongroom.Deployment.Disk.Setup;

namespace Strongroom.AdminCli.Quickstart;

/// <summary>Shows a first signature: pkcs11-tool signs with a key in the HSM, and OpenSSL verifies the signature.</summary>
internal sealed class FirstSignature(Layout layout, IReadOnlyDictionary<string, string> environment)
{
    private const string KeyId = "7175696b";
    private const string LoginArguments = "--module \"$STRONGROOM_PKCS11_MODULE\" --token-label \"$STRONGROOM_TOKEN_LABEL\" --login --pin env:STRONGROOM_PIN";

    private readonly ExampleFolder _files = new(layout, "first-signature");

    public async Task ShowAsync(Transcript transcript, CancellationToken cancel)
    {
        _files.Create();
        Screen.Line();
        Screen.Heading("A key in the HSM signs; OpenSSL verifies without the HSM");
        var keys = await Tool.RunAsync(_files.Folder, $"pkcs11-tool {LoginArguments} --list-objects --type privkey --id {KeyId}", environment, cancel);
        if (!keys.Contains("Private Key Object", StringComparison.Ordinal))
        {
            await RunToolAsync($"pkcs11-tool {LoginArguments} --keypairgen --key-type EC:prime256v1 --usage-sign --id {KeyId} --label quickstart", cancel);
        }

        _files.WriteMessage("Signed by a key that its program can't read.\n");
        await RunToolAsync(
            $"pkcs11-tool {LoginArguments} --sign --mechanism ECDSA-SHA256 --signature-format openssl --id {KeyId} --input-file message.txt --output-file message.sig",
            cancel
        );

        // pkcs11-tool 0.23 can't export the public key reliably: it reads freed memory, and then often fails.
        await RunToolAsync($"cloudhsm-cli key generate-file --encoding pem --path key.pem --filter attr.id=0x{KeyId} attr.class=public-key", cancel);
        var verdict = (await RunToolAsync("openssl dgst -sha256 -verify key.pem -signature message.sig message.txt", cancel)).Trim();
        if (verdict != "Verified OK")
        {
            throw new RefusalException($"OpenSSL did not verify the signature: {verdict}");
        }

        Screen.Line($"    the files are in {_files.Folder}");
        transcript.FinishStep($"a key in the HSM signed, and OpenSSL says: {verdict}");
    }

    private Task<string> RunToolAsync(string command, CancellationToken cancel) => Tool.ShowAndRunAsync(_files.Folder, command, environment, cancel);
}
