namespace Strongroom.Aws.ApiModels;

/// <summary>AWS's description of one of its APIs, from the files that AWS also generates its SDKs from.</summary>
public sealed class ServiceModel(
    string targetPrefix,
    string signingName,
    IReadOnlyDictionary<string, ServiceOperation> operations,
    IReadOnlyDictionary<string, Shape> errors
)
{
    private static readonly Lazy<ServiceModel> CloudHsmModel = new(() => ServiceModelReader.ReadResource("cloudhsmv2-2017-04-28.json"));

    private static readonly Lazy<ServiceModel> KmsModel = new(() => ServiceModelReader.ReadResource("kms-2014-11-01.json", "kms-strongroom.json"));

    private static readonly Lazy<ServiceModel> StsModel = new(() => ServiceModelReader.ReadResource("sts-2011-06-15.json"));
    private static readonly Lazy<ServiceModel> IamModel = new(() => ServiceModelReader.ReadResource("iam-2010-05-08.json"));

    /// <summary>CloudHSM v2, 2017-04-28.</summary>
    public static ServiceModel CloudHsm => CloudHsmModel.Value;

    /// <summary>KMS, 2014-11-01, with operations that only Strongroom has.</summary>
    public static ServiceModel Kms => KmsModel.Value;

    /// <summary>STS, 2011-06-15. It has only types, because the operations check the values themselves.</summary>
    internal static ServiceModel Sts => StsModel.Value;

    /// <summary>IAM, 2010-05-08. It has only the served operations, and only their inputs.</summary>
    internal static ServiceModel Iam => IamModel.Value;

    /// <summary>The namespace of the API's shapes in Smithy, such as com.amazonaws.cloudhsmv2.</summary>
    internal string Namespace { get; init; } = "";

    /// <summary>The prefix of operations in X-Amz-Target, such as BaldrApiService.</summary>
    public string TargetPrefix => targetPrefix;

    /// <summary>The service that requests are signed for. It is also the prefix of IAM actions, such as cloudhsm.</summary>
    public string SigningName => signingName;

    public IReadOnlyDictionary<string, ServiceOperation> Operations => operations;

    public IReadOnlyDictionary<string, Shape> Errors => errors;
}
