using Strongroom.Aws.Identities;
using Strongroom.Wire;

namespace Strongroom.Deployment.Clients.Credentials;

/// <summary>An application is a crypto-user, an IAM user of the first account, or both with the same name.</summary>
public sealed record Application(string Name, WireUser? CryptoUser, User? IamUser);
