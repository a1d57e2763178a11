namespace Strongroom.CloudHsmCli.Attributes;

/// <summary>A value of CKA_PARAMETER_SET for ML-DSA keys (PKCS#11 3.2, CKP_ML_DSA_…), with its name in CloudHSM.</summary>
internal sealed record MlDsaParameters(string Name, ulong Number)
{
    public static IReadOnlyList<MlDsaParameters> All { get; } = [new("ML-DSA-44", 1), new("ML-DSA-65", 2), new("ML-DSA-87", 3)];
}
