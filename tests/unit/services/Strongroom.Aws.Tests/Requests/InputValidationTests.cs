using System.Text;
using Strongroom.Aws.ApiModels;
using Strongroom.Aws.Requests;

namespace Strongroom.Aws.Tests.Requests;

/// <summary>The expected messages are copied from responses of AWS's services.</summary>
public sealed class InputValidationTests
{
    [Theory]
    [InlineData("DescribeClusters", "{}", null)]
    [InlineData("DeleteCluster", """{"ClusterId":"cluster-abcdefghijk"}""", null)]
    [InlineData("DeleteCluster", "{}", "1 validation error detected: Value null at 'clusterId' failed to satisfy constraint: Member must not be null")]
    [InlineData(
        "DeleteCluster",
        """{"ClusterId":"x"}""",
        "1 validation error detected: Value 'x' at 'clusterId' failed to satisfy constraint: Member must satisfy regular expression pattern: cluster-[2-7a-zA-Z]{11,16}"
    )]
    [InlineData(
        "DeleteCluster",
        """{"ClusterId":"cluster-abcdefghijk\n"}""",
        "1 validation error detected: Value 'cluster-abcdefghijk\n' at 'clusterId' failed to satisfy constraint: Member must satisfy regular expression pattern: cluster-[2-7a-zA-Z]{11,16}"
    )]
    [InlineData(
        "DescribeClusters",
        """{"MaxResults":26}""",
        "1 validation error detected: Value '26' at 'maxResults' failed to satisfy constraint: Member must have value less than or equal to 25"
    )]
    [InlineData(
        "CreateCluster",
        """{"HsmType":"hsm2m.medium","SubnetIds":[]}""",
        "1 validation error detected: Value '[]' at 'subnetIds' failed to satisfy constraint: Member must have length greater than or equal to 1"
    )]
    [InlineData(
        "CreateCluster",
        """{"HsmType":"hsm2m.medium","SubnetIds":["a","b"]}""",
        "1 validation error detected: Value '[a, b]' at 'subnetIds' failed to satisfy constraint: Member must satisfy constraint: [Member must satisfy regular expression pattern: subnet-[0-9a-fA-F]{8,17}]"
    )]
    [InlineData(
        "CreateCluster",
        """{"HsmType":"hsm2m.medium","SubnetIds":["subnet-01234567"],"Mode":"X"}""",
        "1 validation error detected: Value 'X' at 'mode' failed to satisfy constraint: Member must satisfy enum value set: [FIPS, NON_FIPS]"
    )]
    [InlineData(
        "TagResource",
        """{"ResourceId":"cluster-abcdefghijk","TagList":[{"Key":"a","Value":"b"},{"Key":""}]}""",
        "2 validation errors detected: Value null at 'tagList.2.member.value' failed to satisfy constraint: Member must not be null; Value '' at 'tagList.2.member.key' failed to satisfy constraint: Member must have length greater than or equal to 1"
    )]
    public void Values_outside_the_constraints_of_the_model_are_refused(string operation, string input, string? message)
    {
        var shape = ServiceModel.CloudHsm.Operations[operation].Input;
        var refusal = Record.Exception(() => InputValidation.Check(JsonInput.Read(Encoding.UTF8.GetBytes(input), shape), shape));
        Assert.Equal(message, refusal?.Message);
        Assert.True(refusal is null or AwsException { Code: "ValidationException" });
    }
}
