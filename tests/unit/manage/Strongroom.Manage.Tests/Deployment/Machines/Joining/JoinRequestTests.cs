using System.Text.Json;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Joining;

namespace Strongroom.Manage.Tests.Deployment.Machines.Joining;

public sealed class JoinRequestTests
{
    [Fact]
    public void Admins_approve_the_certificate_the_hsm_and_the_server_that_the_cluster_will_trust()
    {
        var plain = Applicant.RequestTo(MachineFolder.ClusterName, "");
        var other = plain.Hsm with { Address = "127.200.0.8", KmsServer = "kms-other", KmsKey = [9] };
        var request = new JoinRequest("", plain.Machine with { KmsServer = "kms-new" }, other, "shares", [1, 2]);

        var lines = request.Acts.Split('\n');

        var pin = Convert.ToHexStringLower(MachinePort.PinOf(plain.Machine.Certificate));
        Assert.EndsWith($" root of trust shares and the certificate {pin}", lines[0], StringComparison.Ordinal);
        Assert.Contains(Applicant.Hsm, lines[1], StringComparison.Ordinal);
        Assert.Equal("enrol the KMS server kms-new with the identity 0102", lines[2]);
        Assert.Equal($"{Applicant.Address} shares", $"{request.Application.Address} {request.Application.RootOfTrust}");
        Assert.Equal(Applicant.Address, $"{JoinRequest.FindAddress(request.Acts)}");
    }

    [Fact]
    public void Offer_of_an_earlier_release_is_read_and_an_incomplete_one_is_refused()
    {
        const string Saved = """{"root_of_trust":"file","share_set":null,"machines":[],"endpoint":null,"etcd":""}""";

        var offer = JsonSerializer.Deserialize(Saved, JoinJson.Default.JoinOffer)!;

        Assert.Equal(("file", false, false), (offer.RootOfTrust, offer.IsFipsMode, offer.RequiresFipsProvider));
        foreach (var text in new[] { "{}", Saved.Replace("[]", "null", StringComparison.Ordinal) })
        {
            Assert.Throws<JsonException>(() => JsonSerializer.Deserialize(text, JoinJson.Default.JoinOffer));
        }
    }

    [Theory]
    [InlineData("remove the machine b at 127.0.0.2 now")]
    [InlineData("add the HSM hsm-b at 127.0.0.2 now")]
    public void Other_requests_have_no_address_of_a_new_machine(string operations)
    {
        Assert.Null(JoinRequest.FindAddress(operations));
    }
}
