namespace Strongroom.Hsm.Mechanisms;

/// <summary>The data for C_GetMechanismInfo, and the shape of the parameter.</summary>
/// <param name="Number">CK_MECHANISM_TYPE.</param>
/// <param name="MinKeySize">In the unit that PKCS#11 defines for the mechanism.</param>
/// <param name="MaxKeySize">In the same unit.</param>
/// <param name="Flags">CKF_… of CK_MECHANISM_INFO.</param>
/// <param name="Shape">The shape in which clients encode the parameter.</param>
/// <param name="Multipart">Whether operations in parts are supported.</param>
public sealed record MechanismDetail(ulong Number, ulong MinKeySize, ulong MaxKeySize, ulong Flags, ParameterShape Shape, bool Multipart);
