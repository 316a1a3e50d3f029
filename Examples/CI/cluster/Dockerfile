# The image for kubernetes.sh. It contains Eddy, your project and its images, so that all shards test the same files.
# Build or pull your services' images, and then run this in your project's directory:
#
#   inputs=$(mktemp -d)
#   cp "$(command -v eddy)" "$inputs"
#   docker save --output "$inputs/images.tar" $(docker compose config --images)
#   docker build --file cluster/Dockerfile --build-context inputs="$inputs" --push --tag registry.example.com/shop-eddy:COMMIT .
#
# Use a new tag each time, because nodes cache images. Give your Compose file a top-level `name`, which otherwise depends
# on the directory. Your .dockerignore must keep the Compose file and what it mounts, and should exclude secrets.

# The image's glibc must be new enough for your build of eddy.
FROM docker.io/library/debian:trixie-slim
COPY --from=inputs eddy /usr/local/bin/eddy
ENV EDDY_IMAGES=/var/lib/eddy/images
# COPY of an image store would lose the owners of its files.
RUN --mount=type=bind,from=inputs,target=/inputs eddy image add /inputs/images.tar
WORKDIR /project
COPY . .
