using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Clusters;

public sealed class EarlierHsmsTests
{
    private static readonly ApprovedOperation[] Enrolments =
    [
        ApprovedOperation.EnrolKmsServer,
        ApprovedOperation.EnrolKeyPartner,
        ApprovedOperation.RotateKmsKey,
    ];

    [Theory]
    [InlineData("0.9.0", true)]
    [InlineData("0.10.0", false)]
    [InlineData("1.0.0", false)]
    [InlineData("", false)]
    [InlineData(null, false)]
    public void Request_shows_any_key_only_when_an_hsm_reports_an_earlier_release(string? version, bool isEarlier) => Assert.All(Enrolments, operation =>
        {
            var change = new ApprovedChange(operation, "west") { Key = new byte[32] };

            var operationText = EarlierHsms.Adapt(change, ["0.10.0", version]).OperationTextOf("alice");

            Assert.Equal(isEarlier ? $"as alice {operation} 0 west" : change.OperationTextOf("alice"), operationText);
            Assert.Equal(isEarlier, ApprovalText.OfOperation(operationText).Contains("west with ANY key", StringComparison.Ordinal));
        });

    [Theory]
    [InlineData('a', 1024, true)]
    [InlineData('a', 1025, false)]
    [InlineData('é', 513, false)]
    public void Limit_of_a_statement_counts_bytes(char letter, int count, bool fits) => Assert.Equal(fits, EarlierHsms.FitsEveryRelease(new(letter, count)));
}
