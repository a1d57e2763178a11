using Strongroom.Aws.Logging;

namespace Strongroom.Aws.Tests.Serving;

public sealed class LoggedKeyIdTests
{
    [Theory]
    [InlineData("AWS4-HMAC-SHA256 Credential=AKIA0123456789ABCDEF/20270101/r/kms/aws4_request", "AKIA0123456789ABCDEF")]
    [InlineData("Credential=AKIA0123456789ABCDEF", "AKIA0123456789ABCDEF")]
    [InlineData("Credential=AKIA0123456789ABCDEF/, Credential=AKIA0123456789ABCDEG/", null)]
    [InlineData("Credential=aSecretInTheWrongPlace/20270101", null)]
    [InlineData("Credential=", null)]
    [InlineData("", null)]
    public void Only_a_single_well_formed_id_is_logged(string header, string? id) => Assert.Equal(id, LoggedCaller.KeyIdIn(header));
}
