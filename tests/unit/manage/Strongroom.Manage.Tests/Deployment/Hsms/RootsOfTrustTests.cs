using Strongroom.Deployment.Hsms;
using Strongroom.Metrics;

namespace Strongroom.Manage.Tests.Deployment.Hsms;

public sealed class RootsOfTrustTests
{
    [Theory]
    [InlineData("file", false, false, false)]
    [InlineData("passphrase", true, true, false)]
    [InlineData("shares", false, true, false)]
    [InlineData("tpm2", false, false, false)]
    [InlineData("tpm2+passphrase", true, true, false)]
    [InlineData("pkcs11", false, false, true)]
    [InlineData("kms", false, false, true)]
    public void Root_of_trust_says_what_unseals_the_hsm(string root, bool passphrase, bool person, bool external)
    {
        Assert.Equal(passphrase, RootsOfTrust.HasPassphrase(root));
        Assert.Equal(person, RootsOfTrust.NeedsPerson(root));
        Assert.Equal(external, RootsOfTrust.IsExternal(root));
    }

    [Theory]
    [InlineData("passphrase", SealedReason.Passphrase, false, false)]
    [InlineData("passphrase", SealedReason.Starting, true, true)]
    [InlineData("file", SealedReason.Opening, false, true)]
    [InlineData("tpm2", SealedReason.Opening, false, true)]
    [InlineData("tpm2", SealedReason.RecoveryShares, false, false)]
    public void Hsm_is_starting_unless_a_person_must_act(string root, SealedReason why, bool restarts, bool expected)
    {
        var report = new HsmReport
        {
            RootOfTrust = root,
            SealedReason = why,
            IsRestarting = restarts,
        };

        Assert.Equal(expected, RootsOfTrust.IsStarting(report));
    }
}
