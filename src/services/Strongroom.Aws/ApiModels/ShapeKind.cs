namespace Strongroom.Aws.ApiModels;

/// <summary>The types of values in service models.</summary>
public enum ShapeKind
{
    Structure,
    List,
    Map,
    String,
    Blob,
    Integer,
    Long,
    Float,
    Double,
    Boolean,
    Timestamp,
}
