using System.Security.Cryptography;
using Strongroom.Aws.Identities;
using Strongroom.Deployment.Endpoint;
using Strongroom.Kms;

namespace Strongroom.ServiceHost.KmsHosting;

/// <summary>This deployment's endpoint. Other deployments have endpoints for the same KMS.</summary>
internal sealed class SharedEndpoint : ISharedEndpoint
{
    private readonly Layout _layout;
    private readonly EndpointSetup _setup;
    private string? _noted;

    public SharedEndpoint(Layout layout, TimeProvider time)
    {
        (_layout, _setup) = (layout, new EndpointSetup(layout, time));
        _setup.KeepAuthority();
    }

    public string? Authority => _setup.Authority;

    public void TakeAuthority(string authority, bool isNew) => Do(() => _setup.TakeAuthority(authority, isNew));

    public void NoteShared(string authority)
    {
        if (authority != _noted)
        {
            Do(() => new SharedAuthority(_layout).Note(authority));
            _noted = authority;
        }
    }

    // DIR/env contains an access key of the first account, which all servers share.
    public void FollowIdentities() => Do(() => EndpointEnvironment.Write(_layout));

    // The KMS handles this exception: it continues to run, and tries again.
    private static void Do(Action change)
    {
        try
        {
            change();
        }
        catch (Exception failed) when (failed is DeploymentException or CryptographicException or UnauthorizedAccessException)
        {
            throw new IdentityException($"The endpoint's files can't be changed: {failed.Message}", failed);
        }
    }
}
