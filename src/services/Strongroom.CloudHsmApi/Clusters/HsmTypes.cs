namespace Strongroom.CloudHsmApi.Clusters;

/// <summary>The HSM types of AWS. In Strongroom, only AWS's rules for them differ: those on the mode, restoring backups, and changing the type.</summary>
internal static class HsmTypes
{
    /// <summary>A cluster of this type is always in FIPS mode.</summary>
    public const string Oldest = "hsm1.medium";

    /// <summary>A cluster of this type can be in either mode. Its backups can't be restored to an older type.</summary>
    public const string Newest = "hsm2m.medium";

    public static string Check(string type) => type is Oldest or Newest ? type : throw Refusal.Invalid("Provided HsmType is not supported.");
}
