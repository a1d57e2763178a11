namespace Strongroom.EndToEnd.Tests.Machine;

/// <summary>A new token of Debian's SoftHSM2 in a test's scratch directory.</summary>
internal sealed class SoftHsmToken
{
    public const string Module = "/usr/lib/softhsm/libsofthsm2.so";
    public const string Pin = "12345678";
    public const string Label = "old";

    public SoftHsmToken(Scratch scratch)
    {
        Directory.CreateDirectory(scratch["softhsm"]);
        ConfigurationFile = scratch.Write("softhsm2.conf", $"directories.tokendir = {scratch["softhsm"]}\n");
        Variables = new Dictionary<string, string> { ["SOFTHSM2_CONF"] = ConfigurationFile };
        Programs.Run("softhsm2-util", ["--init-token", "--free", "--label", Label, "--so-pin", Pin, "--pin", Pin], Variables).MustSucceed();
    }

    /// <summary>The value of SOFTHSM2_CONF.</summary>
    public string ConfigurationFile { get; }

    public IReadOnlyDictionary<string, string> Variables { get; }
}
