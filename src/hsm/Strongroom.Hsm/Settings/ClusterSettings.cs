using System.Formats.Cbor;
using Strongroom.Store;

namespace Strongroom.Hsm.Settings;

/// <summary>
/// The settings of a cluster that admins can change, under <c>settings</c>: <c>[2, {name: value}]</c>. It contains only settings whose
/// value differs from <see cref="Default"/>, with the names of <see cref="ClusterSetting"/>.
/// Releases up to 0.11.0 also wrote <c>[1, pkcs1 decryption]</c>. If there is no record, all values are as in <see cref="Default"/>.
/// </summary>
/// <param name="Pkcs1Decryption">Whether C_Decrypt allows CKM_RSA_PKCS.</param>
public sealed record ClusterSettings(bool Pkcs1Decryption)
{
    internal const string Path = "settings";

    private const int Format = 2;
    private const int FormatOfPkcs1Alone = 1;

    public static ClusterSettings Default { get; } = new(Pkcs1Decryption: true);

    /// <summary>How long a login is valid after the password was given; null: without limit.</summary>
    public TimeSpan? LoginAge { get; init; }

    /// <summary>Whether sensitive keys can be wrapped only with trusted keys.</summary>
    public bool WrapWithTrusted { get; init; }

    /// <summary>
    /// How long after its acknowledgement a revocation takes effect on every HSM at the latest. No HSM answers if its view of the cluster
    /// is older than this.
    /// </summary>
    public TimeSpan RevocationWithin { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Whether HSMs that were certified under the same roots can join without an admin's approval.</summary>
    public bool AutoJoin { get; init; }

    /// <summary>How long old copies of the KMS's records can be used. The HSMs keep the keys that decrypt them for this time.</summary>
    public TimeSpan KmsRetention { get; init; } = TimeSpan.FromDays(30);

    /// <summary>Whether trusted keys also unwrap with GCM tags of fewer than 128 bits, under <see cref="WrapWithTrusted"/>.</summary>
    public bool ShortWrapTags { get; init; }

    /// <summary>Whether older trusted keys unwrap with CKM_CLOUDHSM_AES_GCM, under <see cref="WrapWithTrusted"/>. It has its own record.</summary>
    public bool TrustedGcmUnwrap { get; init; }

    /// <summary>Whether new credentials and rights in the KMS need the approvals for changes of users.</summary>
    public bool ApproveRights { get; init; }

    /// <summary>Whether <see cref="Mechanisms.FipsRules"/> apply. Only clusters in FIPS mode have this setting, and new ones begin with it.</summary>
    public bool StrictFips { get; init; }

    /// <summary>Whether only HSMs with a FIPS provider can serve the cluster.</summary>
    public bool RequireFipsProvider { get; init; }

    /// <summary>Whether clients on an HSM's machine can use an unencrypted Unix socket.</summary>
    public bool LocalSocket { get; init; } = true;

    /// <summary>Whether admins' approvals must name their operation, and whether destroying a key needs the approvals for managing it.</summary>
    public bool NamedApprovals { get; init; }

    /// <summary>Whether admins' passwords can take the place of their approval keys while the cluster serves.</summary>
    public bool PasswordApprovals { get; init; } = true;

    /// <summary>Whether an HSM may hand its root key to the installed program in a planned restart.</summary>
    public bool RestartUnsealed { get; init; } = true;

    internal byte[] Write()
    {
        if (TrustedGcmUnwrap)
        {
            return (this with { TrustedGcmUnwrap = false }).Write(); // That setting has its own record.
        }

        ClusterSetting[] changed = [.. ClusterSetting.All.Where(setting => setting.Show(this) != setting.Show(Default))];
        return RecordCbor.Write(length: 2, Format, writer =>
        {
            writer.WriteStartMap(changed.Length);
            foreach (ClusterSetting setting in changed)
            {
                writer.WriteTextString(setting.Name);
                writer.WriteTextString(setting.Show(this));
            }

            writer.WriteEndMap();
        });
    }

    /// <exception cref="FormatException">The record has an unknown format.</exception>
    internal static ClusterSettings Read(ReadOnlyMemory<byte> content) =>
        RecordCbor.Read("The cluster's settings", content, reader => (Length: reader.ReadStartArray(), Format: reader.ReadInt32()) switch
            {
                (2, FormatOfPkcs1Alone) => new ClusterSettings(reader.ReadBoolean()),
                (2, Format) => ReadNamed(reader),
                _ => throw new FormatException("The cluster's settings have a format that this version does not know."),
            });

    // A setting that this version does not know may protect keys, so it must not be ignored.
    private static ClusterSettings ReadNamed(CborReader reader)
    {
        ClusterSettings settings = Default;
        for (int left = reader.ReadStartMap() ?? 0; left > 0; left--)
        {
            string name = reader.ReadTextString();
            settings = ClusterSetting.Find(name)?.Change(settings, reader.ReadTextString())
                ?? throw new FormatException($"This version does not know the cluster's setting {name} or its value.");
        }

        return settings;
    }
}
