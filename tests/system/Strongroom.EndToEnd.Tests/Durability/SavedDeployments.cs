namespace Strongroom.EndToEnd.Tests.Durability;

/// <summary>The tests that run the HSM of one saved deployment themselves. Each first restores the deployment's files.</summary>
[CollectionDefinition]
public sealed class SavedDeployments : ICollectionFixture<SavedDeployment>;
