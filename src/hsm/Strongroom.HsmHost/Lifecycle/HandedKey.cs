using System.Globalization;
using Microsoft.Win32.SafeHandles;
using Strongroom.HsmHost.Hardening;
using Strongroom.Store.Heads;

namespace Strongroom.HsmHost.Lifecycle;

/// <summary>
/// An HSM gets this from its own earlier program: the root key, and the facts that it knew. The HSM's user can change all files during the restart. So the
/// key opens the HSM only if the files agree with these facts.
/// </summary>
internal sealed class HandedKey : IDisposable
{
    // Later releases must read every earlier format.
    private const string Format = "1";

    // The buffer's memory is locked. It does not load libcrypto, which must wait until the FIPS module is checked.
    private readonly SecretBuffer _key = SecretBuffer.Allocate(Aead.KeySize);

    private HandedKey() { }

    /// <summary>The head in the HSM's anchor when it stopped.</summary>
    public HeadId Anchor { get; private set; }

    /// <inheritdoc cref="TrustInUse.IsRecovered"/>
    public bool IsRecovered { get; private set; }

    private string RootOfTrust { get; set; } = "";

    private string HsmAndModule { get; set; } = "";

    /// <summary>Returns a pipe with the root key and the HSM's state, for <see cref="Receive"/>.</summary>
    /// <param name="program">The file descriptor of the next program. That program closes it.</param>
    public static SafeFileHandle Send(RootKey root, HsmFile hsm, TrustInUse trust, HeadId anchor, int program) =>
        KeyPipe.CreateWithKey(root.Bytes, string.Join('\0', Format, DescribeHsmAndModule(hsm), trust.Name, trust.IsRecovered, anchor, program));

    /// <summary>Reads the root key that the HSM left in a pipe. Call this before any file is opened, and before any other code is loaded.</summary>
    /// <returns>Null if the pipe's content is cut or has an unknown format.</returns>
    public static HandedKey? Receive(int descriptor)
    {
        var handed = new HandedKey();
        var fields = KeyPipe.Drain(descriptor, handed._key.Span)?.Split('\0');
        if (fields is [Format, var hsmAndModule, var rootOfTrust, var recovered, var anchor, var program])
        {
            // Close the descriptor through which this program was started.
            new SafeFileHandle(int.Parse(program, CultureInfo.InvariantCulture), ownsHandle: true).Dispose();
            handed.HsmAndModule = hsmAndModule;
            handed.RootOfTrust = rootOfTrust;
            handed.IsRecovered = recovered == bool.TrueString;
            handed.Anchor = HeadId.Parse(anchor)!.Value;
            return handed;
        }

        handed.Dispose();
        return null;
    }

    /// <summary>The next program accepts the root key only if this is true.</summary>
    public static bool HasSameHsmAndModule(HsmFile running, HsmFile next) => DescribeHsmAndModule(running) == DescribeHsmAndModule(next);

    /// <summary>Wipes the key and returns null if hsm.json names another HSM or FIPS module than before the restart.</summary>
    public HandedKey? KeepOnlyFor(HsmFile hsm)
    {
        if (HsmAndModule == DescribeHsmAndModule(hsm))
        {
            return this;
        }

        Dispose();
        return null;
    }

    /// <summary>Returns the root key, which the caller then owns. Null if the root of trust's files were changed.</summary>
    public RootKey? Take(RootOfTrust trust, string hsm)
    {
        var root = new RootKey(_key.Move(), hsm);
        if (trust.Name == RootOfTrust && (trust.Described is null || trust.Described.IsSignedBy(root)))
        {
            return root;
        }

        root.Dispose();
        return null;
    }

    public void Dispose() => _key.Dispose();

    private static string DescribeHsmAndModule(HsmFile hsm) => $"{hsm.Hsm}\n{hsm.Fips?.Module}\n{hsm.Fips?.Config}";
}
