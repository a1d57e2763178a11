using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Health.Status;

public sealed class NextCommandTests
{
    [Theory]
    [InlineData(HsmRunState.Blank, HsmRunState.Blank, "cluster create --dir /srv --cluster cluster-a --ceremony /roots")]
    [InlineData(HsmRunState.Active, HsmRunState.Blank, "hsm add --dir /srv --cluster cluster-a --ceremony /roots --as admin")]
    [InlineData(HsmRunState.Down, HsmRunState.Blank, "hsm add --dir /srv --cluster cluster-a --ceremony /roots --as admin")]
    [InlineData(HsmRunState.Active, HsmRunState.Sealed, "unseal --dir /srv")]
    public void Next_command_joins_a_new_HSM_to_an_existing_cluster(HsmRunState first, HsmRunState second, string command)
    {
        HsmStatus[] all = [Hsm("hsm-a", first), Hsm("hsm-b", second)];
        Assert.EndsWith(command, NextCommand.For("/srv", all[1] with { JoinsHere = StatusReader.JoinsOneOf(all, all[1]) }), StringComparison.Ordinal);
    }

    private static HsmStatus Hsm(string id, HsmRunState state) => new(id, "cluster-a", state, "", "file", "127.0.0.1", "/roots", true, 1, 1, 0, 0, 0, new());
}
