namespace Strongroom.Aws.ApiModels;

/// <summary>An operation of a service model.</summary>
/// <param name="Name">For example DescribeClusters.</param>
/// <param name="Output">The shape of the response. Null if its body is empty.</param>
/// <param name="Errors">The errors that the model lists for the operation, by code.</param>
public sealed record ServiceOperation(string Name, Shape Input, Shape? Output, IReadOnlyDictionary<string, Shape> Errors);
