using Strongroom.Deployment.Disk.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Disk.Hsms;

public sealed class RootOfTrustFilesTests : EmptyDeployment
{
    [Fact]
    public void Facts_come_from_their_members_of_the_file()
    {
        Put("root.json", """{"tag":"t","rootOfTrust":"shares","shares":{"set":{"id":"s","threshold":2,"holders":[{"name":"ann"}]}}}""");
        Put("tpm/root.json", """{"tpm":{"device":"d","pcrs":{"0":"AAA=","7":"AAE="}},"external":{"key":{"name":"uri?pin"}}}""");

        Assert.Equal("s", RootOfTrustFiles.ReadShareSetId(Layout.Root));
        Assert.Equal("t", RootOfTrustFiles.VersionOf(Layout.Root));
        Assert.Equal("shares", RootOfTrustFiles.NameOf(Layout.Root));
        var (holders, threshold) = RootOfTrustFiles.HoldersOf(Layout.Root)!.Value;
        Assert.Equal(("ann", 2), (holders.Single(), threshold));
        Assert.Equal("uri", RootOfTrustFiles.ExternalKeyOf(At("tpm")));
        Assert.Equal("7", RootOfTrustFiles.PcrsOf(At("tpm"))!.Single(pcr => pcr.Value).Key);
    }

    [Theory]
    [InlineData("root.json", """{"tpm":{"device":"d"}}""", true)]
    [InlineData("root.json", "{", false)]
    [InlineData("left-in-tpm.json", "", true)]
    [InlineData("tpm-entry-1.json", "", true)]
    public void OccupiesTpm_notices_each_trace(string file, string text, bool occupies)
    {
        Put(file, text);

        Assert.Equal(occupies, RootOfTrustFiles.OccupiesTpm(Layout.Root));
    }

    [Theory]
    [InlineData("""{"publicKey":"k","holders":[]}""")]
    [InlineData("""{"id":"s","holders":[]}""")]
    [InlineData("""{"id":"s","publicKey":"k","holders":1}""")]
    [InlineData("{")]
    public void ReadSet_takes_a_file_or_its_folder_and_needs_each_member(string incomplete)
    {
        const string Complete = """{"id":"s","publicKey":"k","holders":[]}""";
        var file = Put("shares/share-set.json", Complete);

        Assert.Equal((Complete, "s"), RootOfTrustFiles.ReadSet(file));
        Assert.Equal((Complete, "s"), RootOfTrustFiles.ReadSet(At("shares")));
        Refused("is not the share-set.json", () => RootOfTrustFiles.ReadSet(RootOfTrustFiles.WriteNextSet(Layout, incomplete)));
    }

    [Fact]
    public void ShredRootKey_deletes_only_the_files_of_the_root_of_trust()
    {
        Put("hsm/root.json", """{"shares":{"set":{"id":"s"}},"tpm":{"device":"d"},"external":{"key":{"variablesFile":"v"}}}""");
        Array.ForEach(["root.key", "wrapping-key.sealed", "wrapping-key-2.sealed", "cluster.sealed"], name => Put($"hsm/{name}"));
        var hsm = At("hsm");
        Assert.Equal(
            """d v {"id":"s"}""",
            $"{RootOfTrustFiles.ReadTpmDevice(hsm)} {RootOfTrustFiles.VariablesFileOf(hsm)} {RootOfTrustFiles.ReadShareSetJson(hsm)}"
        );

        RootOfTrustFiles.ShredRootKey(hsm);

        Assert.Equal("cluster.sealed wrapping-key-2.sealed wrapping-key.sealed", Names("hsm"));
        Assert.Equal(2, RootOfTrustFiles.CountWrappingKeys(hsm));
        Assert.False(RootOfTrustFiles.IsZeroized(hsm) || RootOfTrustFiles.HasTpmLeftovers(At("missing")));
        Put("hsm/zeroized");
        Assert.True(RootOfTrustFiles.IsZeroized(hsm));
    }

    [Fact]
    public void Copy_of_a_root_key_is_found_only_for_its_hsm()
    {
        var copy = Put($"backup-keys/{HsmA}.root.key");

        Assert.Equal(copy, RootOfTrustFiles.FindRootKeyCopy(Layout, HsmA));
        Assert.Null(RootOfTrustFiles.FindRootKeyCopy(Layout, HsmB));
    }

    [Fact]
    public void Damaged_members_count_as_missing()
    {
        Put("root.json", """{"tag":1,"shares":{"set":{"holders":1}},"tpm":{"pcrs":{"7":"!"}}}""");

        Assert.Null(RootOfTrustFiles.VersionOf(Layout.Root));
        Assert.Null(RootOfTrustFiles.HoldersOf(Layout.Root));
        Assert.Null(RootOfTrustFiles.PcrsOf(Layout.Root));
    }

    [Fact]
    public void Pcr_with_all_bits_set_is_not_measured()
    {
        Put("root.json", """{"tpm":{"pcrs":{"17":"//8="}}}""");

        Assert.False(RootOfTrustFiles.PcrsOf(Layout.Root)!["17"]);
    }

    [Fact]
    public void ShredRootKey_overwrites_the_key()
    {
        using var key = File.Open(Put("hsm/root.key", "k"), FileMode.Open, FileAccess.Read, FileShare.ReadWrite);

        RootOfTrustFiles.ShredRootKey(At("hsm"));

        Assert.Equal(0, key.ReadByte());
    }
}
