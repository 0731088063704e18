from os import environ


def release_header(get_response):
    """Tells clients which version has responded."""
    def middleware(request):
        response = get_response(request)
        response["X-Release"] = environ.get("RELEASE", "")
        return response
    return middleware
