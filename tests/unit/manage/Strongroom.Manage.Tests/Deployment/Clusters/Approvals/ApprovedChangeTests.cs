using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Clusters.Approvals;

public sealed class ApprovedChangeTests
{
    [Fact]
    public void Operation_text_has_the_key_and_only_names_of_users_in_lower_case()
    {
        var ofUser = new ApprovedChange(ApprovedOperation.DeleteUser, "Bob", Role.CryptoUser);
        var ofServer = new ApprovedChange(ApprovedOperation.EnrolKmsServer, "West") { Key = new byte[] { 1, 2 } };

        Assert.Equal("as alice DeleteUser 2 bob", ofUser.OperationTextOf("Alice"));
        Assert.Equal("as alice EnrolKmsServer 0 West with the key 0102", ofServer.OperationTextOf("alice"));
    }
}
