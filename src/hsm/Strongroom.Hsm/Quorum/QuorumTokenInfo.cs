using Strongroom.Hsm.Settings;

namespace Strongroom.Hsm.Quorum;

/// <summary>A valid quorum token, as shown to every logged-in user.</summary>
/// <param name="User">The user who generated it.</param>
/// <param name="Key">The key, for the services of keys.</param>
/// <param name="Required">Number of approvals that it needs.</param>
/// <param name="Approvals">Number of valid approvals that the HSM has received for it.</param>
/// <param name="Left">The time until it expires.</param>
public sealed record QuorumTokenInfo(string User, Role Role, QuorumService Service, ObjectHandle Key, int Required, int Approvals, TimeSpan Left);
